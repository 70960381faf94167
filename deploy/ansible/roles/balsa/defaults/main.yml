---
# README.md describes each variable.
balsa_package: ""
balsa_package_checksum: ""
balsa_config: {}
balsa_users: []
balsa_port: 6379
balsa_http_port: 9121
# balsa_groups has no default, so that omitting it never changes the number of groups.
balsa_remove: []

balsa_tier_size: ""
balsa_tier_dir: ""
balsa_node_maxmemory: ""

balsa_environment: {}
balsa_java_opts: ""
balsa_read_write_paths: []
balsa_backup_environment: {}
balsa_backup_key_file: ""
balsa_backup_alternate_key_files: []
balsa_backup_verify_schedule: ""
balsa_backup_verify_max_age: 1d

# Generated once and stored beside the inventory. Protect this directory: it holds passwords.
balsa_secrets: "{{ inventory_dir | default(playbook_dir, true) }}/balsa-secrets"
balsa_password: "{{ lookup('ansible.builtin.password', balsa_secrets + '/password', length=32, chars=['ascii_letters', 'digits']) }}"
balsa_cluster_secret: "{{ lookup('ansible.builtin.password', balsa_secrets + '/cluster-secret', length=32, chars=['ascii_letters', 'digits']) }}"
balsa_cluster_alternate_secret: ""

balsa_tls: false
balsa_tls_files: {}

balsa_address: "{{ ansible_host | default(inventory_hostname) }}"
balsa_hosts_file: true
balsa_ready_seconds: 3600
balsa_restart: false
