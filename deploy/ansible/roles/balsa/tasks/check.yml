---
# Rejects invalid variables, without reading the hosts.
- name: Reject directives that the role manages
  ansible.builtin.fail:
    msg: "balsa_config has {{ balsa_twice | join(', ') }}, which the role manages: see {{ balsa_twice | map('extract', balsa_own) | join(', ') }}"
  vars:
    balsa_own:
      port: balsa_port
      tls-port: balsa_port and balsa_tls
      http-port: balsa_http_port
      groups: balsa_groups
      requirepass: balsa_password
      cluster-secret: balsa_cluster_secret
      cluster-alternate-secret: balsa_cluster_alternate_secret
      user: balsa_users
      tier-max-bytes: balsa_tier_size
      tier-dir: balsa_tier_dir
      node-maxmemory: balsa_node_maxmemory
      cluster-members: the inventory
      cluster-node: the inventory
      node-name: the inventory
      node-id: the inventory
      dir: /var/lib/balsa, and mount your disk there
    balsa_twice: "{{ balsa_config | map('lower') | list | intersect(balsa_own | list) }}"
  when: balsa_twice | length > 0

- name: Reject a cluster of two hosts
  ansible.builtin.fail:
    msg: a two-node cluster loses its quorum when either node is down, so rolling changes are impossible. Use one host or three
  when: groups['balsa'] | length == 2

- name: Reject a host name where an IP address is required
  ansible.builtin.fail:
    msg: "{{ balsa_address }} is a name, and /etc/hosts needs an address: set balsa_address, or balsa_hosts_file to false if DNS knows {{ inventory_hostname }}"
  when: balsa_hosts_file | bool and balsa_address != inventory_hostname and balsa_address is not match(balsa_is_address)

- name: Reject a host that is both listed and to be removed
  ansible.builtin.fail:
    msg: >-
      balsa_remove names {{ balsa_confirmed | intersect(groups['balsa']) | join(', ') }}, which the inventory still lists.
      To remove a host, delete it from the inventory; to keep it, delete it from balsa_remove. Nothing was changed
  when: balsa_confirmed | intersect(groups['balsa']) | length > 0

- name: Reject an invalid number of groups
  ansible.builtin.fail:
    msg: "balsa_groups must be from 1 to 1024, not {{ balsa_groups }}"
  when: balsa_groups is defined and not 1 <= balsa_groups | int <= 1024

- name: Reject an invalid checksum
  ansible.builtin.fail:
    msg: >-
      balsa_package_checksum must be sha256: followed by the 64 digits that sha256sum prints.
      If balsa_package is a URL, it may also be sha256: followed by the URL of a checksum list
  when:
    - balsa_package_checksum != ''
    - balsa_package_checksum is not match('sha256:[0-9a-fA-F]{64}$')
    - balsa_package_checksum is not match('sha256:[a-z]+://') or '://' not in balsa_package

- name: Reject invalid environment variables
  ansible.builtin.fail:
    msg: >-
      the environment of the service cannot have {{ balsa_invalid | join(', ') }}. A name consists of letters, digits and underscores,
      and a value is one line. Instead of BALSA_ variables, use balsa_config and balsa_java_opts
  vars:
    balsa_given: "{{ (balsa_backup_environment if 'backup-to' in balsa_config else {}) | combine(balsa_environment) }}"
    balsa_invalid: >-
      {{ balsa_given | reject('match', '(?!BALSA_)[A-Za-z_][A-Za-z0-9_]*$') | list
      + balsa_given | dict2items | selectattr('value', 'string') | selectattr('value', 'search', balsa_line_break) | map(attribute='key') | list }}
    balsa_line_break: '[\r\n]'
  when: balsa_invalid | length > 0

- name: Reject invalid sizes
  ansible.builtin.fail:
    msg: "balsa_tier_size and balsa_node_maxmemory take a size such as 100gb, not {{ balsa_invalid | join(', ') }}"
  vars:
    balsa_invalid: "{{ [balsa_tier_size, balsa_node_maxmemory] | select | map('string') | reject('match', '(?i)[0-9]+[kmg]?b?$') | list }}"
  when: balsa_invalid | length > 0

- name: Reject different sizes of the tier
  ansible.builtin.fail:
    msg: balsa_tier_size applies to the whole cluster, but differs between the hosts. Set it for the group balsa
  when: groups['balsa'] | map('extract', hostvars) | map(attribute='balsa_tier_size', default='') | map('string') | unique | list | length > 1

# Root creates a directory in it at every start, so the service must not be able to put a link there.
- name: Reject an invalid directory for the tier
  ansible.builtin.fail:
    msg: >-
      balsa_tier_dir cannot be {{ balsa_tier_dir }}: use an absolute path of letters, digits and the characters . _ - outside
      /home, /root, /tmp and /var/tmp, which systemd hides, and outside the directories that the service may write to
  vars:
    balsa_excluded: "{{ ['/home', '/root', '/tmp', '/var/tmp', '/etc/balsa', '/var/lib/balsa', '/var/cache/balsa'] + balsa_writable }}"
    balsa_inside: "({{ balsa_excluded | map('regex_replace', '/+$', '') | map('regex_escape') | join('|') }})/"
  when:
    - balsa_scratch != ''
    - balsa_scratch is not match('(/[A-Za-z0-9_-][A-Za-z0-9._-]*)+$') or balsa_scratch is match(balsa_inside)

- name: Reject invalid paths
  ansible.builtin.fail:
    msg: >-
      the service cannot be given access to {{ balsa_invalid | join(', ') }}: use an absolute path without quotes and backslashes
      in balsa_read_write_paths and backup-to
  vars:
    balsa_path: '/[^"\\\r\n]+$'
    balsa_invalid: "{{ balsa_writable | reject('match', balsa_path) | list }}"
  when: balsa_invalid | length > 0

- name: Reject two backup keys
  ansible.builtin.fail:
    msg: balsa_backup_key_file and backup-key-file in balsa_config both name a key. Remove one of them
  when: balsa_backup_key_file != '' and 'backup-key-file' in balsa_config | map('lower')

- name: Check the backup key
  ansible.builtin.include_tasks: key.yml
  when: balsa_key_sources | length > 0
