- name: API
  href: ../../artifacts/docs/
