---
# Creates, reconfigures or upgrades a cluster of the hosts in group balsa: ansible-playbook -i hosts deploy/ansible/balsa.yml
- name: Balsa
  hosts: balsa
  become: true
  any_errors_fatal: true
  roles:
    - balsa
