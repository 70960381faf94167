---
# Takes a consistent backup of all data: ansible-playbook -i hosts deploy/ansible/backup.yml -e balsa_backup_to=/backups/prod
- name: Back up
  hosts: balsa[0]
  become: true
  tasks:
    - name: Check that a destination is set
      ansible.builtin.assert:
        that: balsa_backup_to | default('') | length > 0
        fail_msg: "set the destination: -e balsa_backup_to=/backups/prod, a directory on {{ inventory_hostname }}, or s3://bucket/name"
        quiet: true

    - name: Take the backup
      ansible.builtin.include_role:
        name: balsa
        tasks_from: tool
      vars:
        balsa_tool_words: >-
          {{ ['backup', 'now', balsa_backup_to, '--addr', '127.0.0.1:' ~ balsa_port]
          + (['--keep', balsa_backup_keep] if balsa_backup_keep | default('') else []) }}
