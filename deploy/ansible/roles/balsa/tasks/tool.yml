---
# Runs a backup or restore command on a node's host, as the default user.
- name: Check the backup key
  ansible.builtin.include_tasks: key.yml
  when: balsa_key_sources | length > 0

- name: Run the command with a temporary copy of the key
  vars:
    balsa_key_words: >-
      {{ ['--key-file', balsa_backup_keys | join('.tool:') ~ '.tool'] if balsa_backup_key_file
      else ['--key-file', balsa_config['backup-key-file']]
      if balsa_config['backup-key-file'] | default('') and balsa_config['backup-to'] | default('') == balsa_backup_to else [] }}
  block:
    - name: Copy the backup keys
      ansible.builtin.copy:
        src: "{{ item.0 }}"
        dest: "{{ item.1 }}.tool"
        mode: "0600"
      diff: false
      loop: "{{ balsa_key_copies }}"

    # The environment keyword would put the secrets on a command line, which every user of the host can read.
    - name: Run the command
      ansible.builtin.command:
        argv: >-
          {{ ['sh', '-ac', 'eval "$(cat)" && exec balsa "$@"', 'sh'] + balsa_tool_words + balsa_key_words
          + (['--tls', '--cacert', '/etc/balsa/ca.crt', '--cert', '/etc/balsa/node.crt', '--key', '/etc/balsa/node.key'] if balsa_tls | bool else []) }}
        stdin: "{{ lookup('ansible.builtin.template', 'environment.j2') }}"
      vars:
        balsa_variables: "{{ {'REDISCLI_AUTH': balsa_password} | combine(balsa_environment, balsa_backup_environment) }}"
      register: balsa_tool
      changed_when: true
      failed_when: false
      no_log: true
  always:
    - name: Remove the copies of the keys
      ansible.builtin.file:
        path: "{{ item }}.tool"
        state: absent
      loop: "{{ balsa_backup_keys | default([]) }}"

- name: Show the output
  ansible.builtin.debug:
    msg: "{{ balsa_tool.stdout_lines | default([]) + balsa_tool.stderr_lines | default([]) }}"
  failed_when: balsa_tool is not skipped and balsa_tool.rc | default(1) != 0
