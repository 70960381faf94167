---
- name: Read the installed version
  ansible.builtin.command: cat /usr/lib/balsa/version
  register: balsa_version_file
  changed_when: false
  failed_when: false
  check_mode: false

- name: Read the configuration
  ansible.builtin.command: cat /etc/balsa/balsa.conf
  register: balsa_before
  changed_when: false
  failed_when: false
  check_mode: false
  no_log: true

- name: Read the settings of the service
  ansible.builtin.command: cat {{ balsa_environment_file }} {{ balsa_unit_file }}
  register: balsa_service_before
  changed_when: false
  failed_when: false
  check_mode: false
  no_log: true

- name: Read the number of groups that was last applied
  ansible.builtin.command: cat {{ balsa_groups_file }}
  register: balsa_groups_read
  changed_when: false
  failed_when: false
  check_mode: false

- name: Check for existing data
  ansible.builtin.stat:
    path: /var/lib/balsa/g0
  register: balsa_data

- name: Determine the current and the desired state
  ansible.builtin.set_fact:
    balsa_installed: "{{ balsa_version_file.stdout | default('') }}"
    balsa_wanted: "{{ balsa_package | basename | regex_search(balsa_named, '\\1') | default([''], true) | first }}"
    balsa_members: "{{ groups['balsa'] | sort | join(',') }}"
    balsa_founders: "{{ balsa_before.stdout | default('') | regex_search('(?m)^cluster-members (.*)$', '\\1') | default([''], true) | first }}"
    balsa_own_groups: "{{ balsa_before.stdout | default('') | regex_search('(?m)^groups (.*)$', '\\1') | default([''], true) | first }}"
    balsa_applied_groups: "{{ balsa_groups_read.stdout | default('') }}"
  vars:
    # Matches the file names that deploy/package/build produces.
    balsa_named: "^balsa[-_](.+?)(_[a-z0-9]+[.]deb|-linux-[a-z0-9]+[.]tar[.]gz)$"

- name: Reject a package without a version in its name
  ansible.builtin.fail:
    msg: "balsa_package must be a file from deploy/package/build with its original name: {{ balsa_package }} contains no version"
  when: balsa_package != '' and balsa_wanted == ''

- name: Reject the data of a standalone server
  ansible.builtin.fail:
    msg: >-
      /var/lib/balsa on {{ inventory_hostname }} holds the data of a standalone server, which cannot become a member of a cluster.
      Take a dump (redis-cli bgsave) if you need the data, stop balsa, and move the directory away. `balsa import` loads the dump into the cluster
  when: balsa_data.stat.exists and balsa_founders == ''

- name: Determine the previous members
  ansible.builtin.set_fact:
    balsa_gone: "{{ balsa_all_before | map('split', ',') | flatten | unique | difference(groups['balsa']) }}"
    balsa_stays: "{{ ansible_play_hosts_all | select('in', balsa_all_before | map('split', ',') | flatten) | list }}"
  vars:
    balsa_all_before: "{{ ansible_play_hosts_all | map('extract', hostvars, 'balsa_founders') | select('defined') | select('ne', '') | unique | list }}"

- name: Reject an unconfirmed removal
  ansible.builtin.fail:
    msg: >-
      the inventory lacks the cluster's nodes {{ balsa_gone | sort | join(', ') }}, whose removal would leave only
      {{ groups['balsa'] | join(', ') }}{{ ' and no failure tolerance' if groups['balsa'] | length < 3 else '' }}. Complete the inventory,
      or confirm the removal with -e balsa_remove={{ balsa_gone | sort | join(',') }}. Nothing was changed
  when: balsa_unconfirmed | length > 0

- name: Reject adding and removing hosts in one run
  ansible.builtin.fail:
    msg: >-
      {{ balsa_gone | join(', ') }} would be removed while new hosts still need their data. Add the new hosts first, run the playbook,
      and then remove the old hosts. If an old host is dead, exclude it from the first run with --limit. Nothing was changed
  when: balsa_gone | length > 0 and balsa_stays | length < ansible_play_hosts_all | length

- name: Resolve the addresses of the hosts to remove
  ansible.builtin.command: "getent hosts {{ item }}"
  loop: "{{ balsa_gone }}"
  delegate_to: "{{ balsa_stays | first | default(inventory_hostname, true) }}"
  register: balsa_gone_found
  changed_when: false
  failed_when: false
  check_mode: false

# The groups directive keeps the number with which the cluster was created, also on hosts that are added later.
- name: Determine the number of groups
  ansible.builtin.set_fact:
    balsa_initial_groups: "{{ balsa_own_groups | default(balsa_created_with, true) }}"
    balsa_reshards: "{{ balsa_groups is defined and balsa_applied | default([balsa_created_with], true) | map('int') | unique | list != [balsa_groups | int] }}"
  vars:
    balsa_created_with: "{{ hostvars[balsa_stays | first].balsa_own_groups | default(1, true) if balsa_stays else balsa_groups | default(1) }}"
    balsa_applied: "{{ balsa_stays | map('extract', hostvars, 'balsa_applied_groups') | select | list }}"

- name: Reject too many groups for a new cluster
  ansible.builtin.fail:
    msg: "a new cluster can have at most 64 groups: lower balsa_groups. Nothing was changed"
  when: balsa_initial_groups | int > 64

- name: Gather service facts
  ansible.builtin.service_facts:

- name: Determine whether the node is running and needs an upgrade
  ansible.builtin.set_fact:
    balsa_runs: "{{ (ansible_facts.services['balsa.service'] | default(ansible_facts.services['balsa'] | default({}))).state | default('') == 'running' }}"
    balsa_upgrade: "{{ balsa_wanted not in ['', balsa_installed] }}"

- name: Render the desired configuration
  ansible.builtin.set_fact:
    balsa_conf: "{{ lookup('ansible.builtin.template', 'balsa.conf.j2') }}"
    balsa_service_changes: >-
      {{ balsa_service_before.stdout | default('') | regex_findall(balsa_service_setting)
      != lookup('ansible.builtin.template', 'environment.j2', 'unit.conf.j2', wantlist=true) | join | regex_findall(balsa_service_setting) }}
  vars:
    balsa_variables: "{{ balsa_service_environment }}"
  no_log: true

- name: Reject changes that a rolling restart cannot apply
  ansible.builtin.fail:
    msg: >-
      Nodes use balsa_port, balsa_tls and balsa_cluster_secret to connect to each other, so these must change on all nodes at the same time.
      Stop them all (ansible balsa -b -m service -a 'name=balsa state=stopped') and run this again, or revert the values.
      balsa_cluster_alternate_secret changes the secret without a stop. Nothing was changed
  vars:
    balsa_shared: '(?m)^(?:tls-|cluster-|raft-)?port .*$'
  when:
    - balsa_founders != ''
    - ansible_play_hosts_all | map('extract', hostvars, 'balsa_runs') | select('defined') | select | length > 0
    - >-
      not balsa_secret_rolls or
      balsa_before.stdout | replace('"', '') | regex_findall(balsa_shared) | sort != balsa_conf | replace('"', '') | regex_findall(balsa_shared) | sort
