---
galaxy_info:
  role_name: balsa
  author: The Balsa authors
  description: Creates a Balsa cluster, and reconfigures and upgrades it one node at a time
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
    - name: Ubuntu
      versions: [all]
    - name: EL
      versions: [all]
dependencies: []
