---
# The role's configuration file, from values as people write them in YAML.
- name: The configuration file
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files:
    - ../ansible/roles/balsa/defaults/main.yml
    - ../ansible/roles/balsa/vars/main.yml
  tasks:
    - name: It has these lines
      ansible.builtin.assert:
        that: item in text.splitlines()
        quiet: true
      loop:
        - cluster-members db1,db2
        - requirepass "a\"b\\c"
        - user alice on >secret ~app:* +@read
        - maxmemory 4gb
        - rdbcompression yes
        - save ""
        - client-output-buffer-limit normal 0 0 0
        - client-output-buffer-limit pubsub 32mb 8mb 60
        - bind 10.0.0.1
        - http-bind -10.0.0.1
      vars:
        balsa_members: db1,db2
        balsa_initial_groups: 1
        balsa_password: a"b\c
        balsa_cluster_secret: secret
        balsa_users: [alice on >secret ~app:* +@read]
        balsa_config:
          maxmemory: 4gb
          rdbcompression: true
          save: ""
          client-output-buffer-limit: [normal 0 0 0, pubsub 32mb 8mb 60]
          bind: 10.0.0.1
          http-bind: -10.0.0.1
        text: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/balsa.conf.j2') }}"

    - name: Other things said there are kept to
      ansible.builtin.assert:
        that:
          - balsa_http == 'https://10.0.0.1:9121'
          - "['10.0.0.1', 'fd00::1', 'db1', 'a.example.org'] | select('match', balsa_is_address) == ['10.0.0.1', 'fd00::1']"
        quiet: true
      vars:
        balsa_config: {http-bind: -10.0.0.1, http-tls: true}

    - name: The service gets its environment and its writable paths
      ansible.builtin.assert:
        that:
          - environment_file.splitlines()[1:] == expected
          - unit.splitlines()[3:] == ['ReadWritePaths="-/var/log/100%% balsa"', 'ReadWritePaths="-/backups"']
          - balsa_java_trial == '-Xmx4g'
        quiet: true
      vars:
        balsa_config: {backup-to: /backups}
        balsa_backup_environment: {AWS_SECRET_ACCESS_KEY: 'a"b\c$d`e'}
        balsa_environment: {AWS_EC2_METADATA_DISABLED: true}
        balsa_java_opts: -Xmx4g -Xlog:gc:/var/log/gc
        balsa_read_write_paths: [/var/log/100% balsa]
        balsa_variables: "{{ balsa_service_environment }}"
        environment_file: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/environment.j2') }}"
        unit: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/unit.conf.j2') }}"
        expected:
          - AWS_EC2_METADATA_DISABLED="true"
          - AWS_SECRET_ACCESS_KEY="a\"b\\c\$d\`e"
          - BALSA_JAVA_OPTS="-Xmx4g -Xlog:gc:/var/log/gc"

    - name: A removal needs a confirmation if several hosts are missing or one remains
      ansible.builtin.assert:
        that: balsa_unconfirmed == item.unconfirmed
        quiet: true
      vars:
        balsa_members: "{{ item.hosts | join(',') }}"
        balsa_gone: "{{ item.gone }}"
        balsa_remove: "{{ item.remove }}"
      loop:
        - {hosts: [a, b, c], gone: [d], remove: [], unconfirmed: []}
        - {hosts: [a, b, c], gone: [d, e], remove: [d], unconfirmed: [e]}
        - {hosts: [a], gone: [b], remove: [], unconfirmed: [b]}
        - {hosts: [a], gone: [b, c], remove: [], unconfirmed: [b, c]}
        - {hosts: [a], gone: [b, c], remove: "b,c", unconfirmed: []}

    - name: The cluster secret rolls only if the old and the new nodes accept each other
      ansible.builtin.assert:
        that: balsa_secret_rolls == item.rolls
        quiet: true
      vars:
        balsa_members: db1
        balsa_initial_groups: 1
        balsa_password: password
        balsa_before: {stdout: "cluster-secret \"old\"\n{{ item.line }}"}
        balsa_cluster_secret: "{{ item.secret }}"
        balsa_cluster_alternate_secret: "{{ item.alternate }}"
        balsa_conf: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/balsa.conf.j2') }}"
      loop:
        - {line: "", secret: old, alternate: "", rolls: true}
        - {line: "", secret: old, alternate: new, rolls: true}
        - {line: "", secret: new, alternate: old, rolls: false}
        - {line: cluster-alternate-secret "new", secret: new, alternate: old, rolls: true}
        - {line: cluster-alternate-secret "new", secret: new, alternate: "", rolls: false}
        - {line: cluster-alternate-secret "older", secret: old, alternate: "", rolls: true}

    - name: The verification gets all keys, each named after its contents
      vars:
        balsa_config: {backup-to: /backups}
        balsa_backup_key_file: "{{ playbook_dir }}/quick"
        balsa_backup_alternate_key_files: ["{{ playbook_dir }}/conf.yml"]
      block:
        - name: Name the keys
          ansible.builtin.include_tasks: ../ansible/roles/balsa/tasks/key.yml
        - name: Render the unit
          ansible.builtin.assert:
            that: expected in lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/balsa-verify.service.j2')
            quiet: true
          vars:
            sums: "{{ query('ansible.builtin.file', 'quick', 'conf.yml', rstrip=false) | map('hash', 'sha1') | list }}"
            expected: --key-file "/etc/balsa/backup-{{ sums[0][:8] }}.key:/etc/balsa/backup-{{ sums[1][:8] }}.key"

    - name: Alternate keys without a current key are refused
      vars:
        balsa_backup_alternate_key_files: ["{{ playbook_dir }}/conf.yml"]
      block:
        - name: Check the keys
          ansible.builtin.include_tasks: ../ansible/roles/balsa/tasks/key.yml
        - name: Report that they were accepted
          ansible.builtin.fail:
      rescue:
        - name: The refusal names the missing variable
          ansible.builtin.assert:
            that: "'needs balsa_backup_key_file' in ansible_failed_result.msg"
            quiet: true

    - name: The tier gets its directives, and a directory that is created before each start
      ansible.builtin.assert:
        that:
          - text.splitlines()[-3:] == ['tier-max-bytes 100gb', 'tier-dir /mnt/ssd/balsa-scratch', 'node-maxmemory 2000000000']
          - unit | regex_findall(balsa_service_setting) == ['ReadWritePaths="-/mnt/ssd/balsa-scratch"', 'RequiresMountsFor="/mnt/ssd/balsa-scratch"']
          - ('ExecStartPre=+/usr/bin/' ~ install ~ ' "/mnt/ssd/balsa-scratch"') in unit.splitlines()
          - (install ~ ' /mnt/ssd/balsa-scratch') in lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/balsa.init.j2')
        quiet: true
      vars:
        balsa_members: db1
        balsa_initial_groups: 1
        balsa_password: password
        balsa_cluster_secret: secret
        balsa_tier_size: 100gb
        balsa_tier_dir: /mnt/ssd/
        balsa_node_maxmemory: 2000000000
        install: install -d -o balsa -g balsa -m 750
        text: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/balsa.conf.j2') }}"
        unit: "{{ lookup('ansible.builtin.template', '../ansible/roles/balsa/templates/unit.conf.j2') }}"

    - name: Make up an inventory
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: balsa
      loop: [db1, db2, db3]

    - name: The variables of the tier are checked
      ansible.builtin.include_tasks: check.yml
      vars:
        balsa_tier_size: "{{ item.size | default('') }}"
        balsa_tier_dir: "{{ item.dir | default('') }}"
        balsa_node_maxmemory: "{{ item.memory | default('') }}"
        balsa_config: "{{ item.config | default({}) }}"
        refusal: "{{ item.refusal }}"
      loop:
        - {size: 100GB, dir: /tmpdisk/ssd.1/, memory: 2000000000, refusal: ""}
        - {size: 100Gi, memory: 1.5gb, refusal: "not 100Gi, 1.5gb"}
        - {dir: mnt/ssd, refusal: balsa_tier_dir cannot be}
        - {dir: /var/lib/balsa, refusal: balsa_tier_dir cannot be}
        - {dir: /backups/tier, config: {backup-to: /backups/}, refusal: balsa_tier_dir cannot be}
        - {config: {tier-dir: /mnt/ssd}, refusal: see balsa_tier_dir}

    - name: Give one host a size of its own
      ansible.builtin.add_host:
        name: db3
        balsa_tier_size: 1gb

    - name: The hosts must agree on the size of the tier
      ansible.builtin.include_tasks: check.yml
      vars:
        refusal: differs between the hosts
