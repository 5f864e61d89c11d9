# The tasks use the module's three ways to write: a patch, client-side apply and server-side apply.
- hosts: localhost
  gather_facts: false
  tasks:
    - name: Namespace
      kubernetes.core.k8s: {kind: Namespace, name: harbour}

    - name: ConfigMap
      kubernetes.core.k8s:
        apply: true
        server_side_apply: {field_manager: ansible}
        definition:
          apiVersion: v1
          kind: ConfigMap
          metadata: {name: pilot, namespace: harbour}
          data: "{{ {'tide': tide} | combine({'warning': 'shallow'} if tide == 'low' else {}) }}"

    - name: Secret
      kubernetes.core.k8s:
        definition:
          apiVersion: v1
          kind: Secret
          metadata: {name: pilot, namespace: harbour}
          data: {tide: "{{ tide | b64encode }}"}

    - name: Service
      kubernetes.core.k8s:
        apply: true
        definition:
          apiVersion: v1
          kind: Service
          metadata: {name: pilot, namespace: harbour}
          spec:
            selector: {app: pilot}
            ports: [{port: 80}]

    - name: Deployment
      kubernetes.core.k8s:
        wait: true
        wait_sleep: 1
        definition:
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: pilot, namespace: harbour}
          spec:
            replicas: "{{ replicas | int }}"
            selector:
              matchLabels: {app: pilot}
            template:
              metadata:
                labels: {app: pilot}
              spec:
                containers:
                  - {name: pilot, image: "localhost/pilot:{{ tide }}"}

    - name: Berth
      kubernetes.core.k8s:
        definition:
          apiVersion: harbour.example/v1
          kind: Berth
          metadata: {name: pilot, namespace: harbour}
          spec: {tide: "{{ tide }}"}
