- hosts: localhost
  gather_facts: false
  tasks:
    - name: Namespace, with everything in it
      kubernetes.core.k8s: {kind: Namespace, name: harbour, state: absent, wait: true, wait_sleep: 1}
