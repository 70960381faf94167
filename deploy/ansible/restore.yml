---
# Restores a point in time into the running cluster: ansible-playbook -i hosts deploy/ansible/restore.yml -e balsa_backup_to=/backups/prod
- name: Restore
  hosts: balsa[0]
  become: true
  tasks:
    - name: Check that the backup location is set
      ansible.builtin.assert:
        that: balsa_backup_to | default('') | length > 0
        fail_msg: "set the backup location: -e balsa_backup_to=/backups/prod, a directory on {{ inventory_hostname }}, or s3://bucket/name"
        quiet: true

    - name: Restore the backup
      ansible.builtin.include_role:
        name: balsa
        tasks_from: tool
      vars:
        balsa_tool_words: >-
          {{ ['restore', balsa_backup_to, '--into', '127.0.0.1:' ~ balsa_port]
          + (['--at', balsa_restore_at] if balsa_restore_at | default('') else [])
          + (['--before', balsa_restore_before] if balsa_restore_before | default('') else [])
          + (['--missing-only'] if balsa_restore_missing_only | default(false) | bool else [])
          + (['--replace'] if balsa_restore_replace | default(false) | bool else []) }}
