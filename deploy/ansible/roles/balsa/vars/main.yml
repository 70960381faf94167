---
# An address, not a name.
balsa_is_address: '^([0-9.]+|[0-9a-fA-F:]*:[0-9a-fA-F:.]+)$'

# Where the host itself asks a node whether it is ready.
balsa_http_names: "{{ (balsa_config['http-bind'] | default('127.0.0.1') | string).split() | map('regex_replace', '^-', '') | list }}"
balsa_http_host: "{{ '127.0.0.1' if balsa_http_names | intersect(['*', '0.0.0.0', '127.0.0.1', 'localhost']) else balsa_http_names | first }}"
balsa_http_tls: "{{ balsa_config['http-tls'] | default(false) | bool }}"
balsa_http: "{{ 'https' if balsa_http_tls else 'http' }}://{{ balsa_http_host }}:{{ balsa_http_port }}"

# The new package, and the directory in which it is unpacked and tried while the node runs.
balsa_package_file: "/var/cache/{{ balsa_package | basename }}"
balsa_is_deb: "{{ balsa_package is search('[.]deb$') }}"
balsa_staging: /usr/lib/balsa.new
balsa_staged: "{{ balsa_staging }}{{ '/usr/lib' if balsa_is_deb else '' }}/balsa"

# The settings of the service. The environment file is not in /etc/balsa, which the service may write to, because root reads it.
balsa_environment_file: /etc/default/balsa-ansible
balsa_unit_file: /etc/systemd/system/balsa.service.d/ansible.conf
balsa_service_environment: >-
  {{ (balsa_backup_environment if 'backup-to' in balsa_config else {})
  | combine(balsa_environment, {'BALSA_JAVA_OPTS': balsa_java_opts.split() | join(' ')} if balsa_java_opts else {}) }}
balsa_backup_directory: "{{ [balsa_config['backup-to'] | default('') | string] | select('match', '/(?!var/lib/balsa(/|$))') | list }}"
# The service owns a directory below balsa_tier_dir, which may be shared and therefore keeps its owner.
balsa_scratch: "{{ balsa_tier_dir | regex_replace('/+$', '') ~ '/balsa-scratch' if balsa_tier_dir else '' }}"
balsa_writable: "{{ ([balsa_read_write_paths] | flatten + balsa_backup_directory + [balsa_scratch] | select | list) | unique | list }}"
# Matches the lines of both files that have an effect.
balsa_service_setting: '(?m)^(?:\w+=".*")$'

# The JVM options that can be tried beside a running node. The others may open ports or files.
balsa_java_trial: >-
  {{ balsa_java_opts.split() | reject('match', '-(D|agent|javaagent|Xlog|XX:(StartFlightRecording|.AlwaysPreTouch))') | join(' ') }}

# The hosts that balsa_remove names, as a list or as a string from the command line.
balsa_confirmed: "{{ [balsa_remove] | flatten | join(',') | regex_findall('[A-Za-z0-9._-]+') }}"
# One missing host is a usual removal. Several, or a cluster left without failure tolerance, suggest an incomplete inventory.
balsa_unconfirmed: "{{ balsa_gone | difference(balsa_confirmed) | sort if balsa_gone | length > 1 or balsa_members.split(',') | length < 3 else [] }}"

# Holds the last balsa_groups that was applied. Only a change of the variable reshards, so a change made with balsa cluster groups stays.
balsa_groups_file: /etc/balsa/ansible-groups

balsa_verifies: "{{ balsa_backup_verify_schedule != '' and inventory_hostname == groups['balsa'] | first }}"
balsa_key_sources: "{{ [balsa_backup_key_file] | select | list + balsa_backup_alternate_key_files }}"
# Pairs of a key on the control machine and its path on a host.
balsa_key_copies: "{{ balsa_key_sources | zip(balsa_backup_keys | default([])) | list }}"

# Whether nodes with the old and the new configuration accept each other. Each list starts with the secret that a node presents.
balsa_secret_line: '(?m)^cluster-(?:alternate-)?secret (.*)$'
balsa_secrets_before: "{{ balsa_before.stdout | replace('\"', '') | regex_findall(balsa_secret_line) }}"
balsa_secrets_after: "{{ balsa_conf | replace('\"', '') | regex_findall(balsa_secret_line) }}"
balsa_secret_rolls: "{{ balsa_secrets_after[0] in balsa_secrets_before and balsa_secrets_before[0] in balsa_secrets_after }}"
