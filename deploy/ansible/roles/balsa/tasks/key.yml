---
- name: Reject alternate backup keys without a current one
  ansible.builtin.fail:
    msg: >-
      balsa_backup_alternate_key_files needs balsa_backup_key_file, the key that encrypts.
      Set it, or remove the alternate keys
  when: balsa_backup_key_file == ''

- name: Inspect the backup keys
  ansible.builtin.stat:
    path: "{{ lookup('ansible.builtin.first_found', [item], errors='ignore') | default(item, true) }}"
    follow: true
  loop: "{{ balsa_key_sources }}"
  delegate_to: localhost
  become: false
  register: balsa_keys_found

- name: Reject a missing or short backup key
  ansible.builtin.fail:
    msg: >-
      a backup key must be a file of at least 16 bytes on the control machine, but {{ item.item }} is
      {{ 'shorter' if item.stat.exists else 'missing' }}. Correct the path, or create a key for new backups with openssl rand -hex 32
  loop: "{{ balsa_keys_found.results }}"
  loop_control:
    label: "{{ item.item }}"
  when: not item.stat.isreg | default(false) or item.stat.size < 16

# A new key gets a new name, so it changes the directive and never overwrites the key of earlier backups.
- name: Name the backup keys
  ansible.builtin.set_fact:
    balsa_backup_keys: >-
      {{ balsa_keys_found.results | map(attribute='stat.checksum') | map('regex_replace', '^(.{8}).*', '/etc/balsa/backup-\1.key') | list }}
