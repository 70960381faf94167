---
# Copies everything as it is at one moment: ansible-playbook -i hosts deploy/ansible/backup.yml -e balsa_backup_to=/backups/prod
- name: Back up
  hosts: balsa[0]
  become: true
  tasks:
    - name: Say where to
      ansible.builtin.assert:
        that: balsa_backup_to | default('') | length > 0
        fail_msg: "say where to: -e balsa_backup_to=/backups/prod, a folder of {{ inventory_hostname }}, or s3://bucket/name"
        quiet: true

    - name: Copy everything
      ansible.builtin.include_role:
        name: balsa
        tasks_from: tool
      vars:
        balsa_tool_words: >-
          {{ ['backup', 'now', balsa_backup_to, '--addr', '127.0.0.1:' ~ balsa_port]
          + (['--keep', balsa_backup_keep] if balsa_backup_keep | default('') else []) }}
