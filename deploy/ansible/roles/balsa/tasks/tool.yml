---
# Runs a balsa command on a node's host, as the default user.
- name: Run the command
  ansible.builtin.command:
    argv: >-
      {{ ['balsa'] + balsa_tool_words
      + (['--tls', '--cacert', '/etc/balsa/ca.crt', '--cert', '/etc/balsa/node.crt', '--key', '/etc/balsa/node.key'] if balsa_tls | bool else []) }}
  environment: "{{ {'REDISCLI_AUTH': balsa_password} | combine(balsa_backup_environment | default({})) }}"
  register: balsa_tool
  changed_when: true

- name: Show the output
  ansible.builtin.debug:
    msg: "{{ balsa_tool.stdout_lines }}"
