---
# Runs a command of Balsa beside a node, as one who may everything.
- name: Run it
  ansible.builtin.command:
    argv: >-
      {{ ['balsa'] + balsa_tool_words
      + (['--tls', '--cacert', '/etc/balsa/ca.crt', '--cert', '/etc/balsa/node.crt', '--key', '/etc/balsa/node.key'] if balsa_tls | bool else []) }}
  environment: "{{ {'REDISCLI_AUTH': balsa_password} | combine(balsa_backup_environment | default({})) }}"
  register: balsa_tool
  changed_when: true

- name: What it said
  ansible.builtin.debug:
    msg: "{{ balsa_tool.stdout_lines }}"
