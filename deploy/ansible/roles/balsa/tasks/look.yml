---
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
      user: balsa_users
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
    balsa_founded_groups: "{{ balsa_before.stdout | default('') | regex_search('(?m)^groups (.*)$', '\\1') | default([balsa_groups | string], true) | first }}"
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

- name: Reject adding and removing hosts in one run
  ansible.builtin.fail:
    msg: >-
      {{ balsa_gone | join(', ') }} would be removed while new hosts still need their data. Add the new hosts first, run the playbook,
      and then remove the old hosts. Nothing was changed
  when: balsa_gone | length > 0 and balsa_stays | length < ansible_play_hosts_all | length

- name: Resolve the addresses of the hosts to remove
  ansible.builtin.command: "getent hosts {{ item }}"
  loop: "{{ balsa_gone }}"
  delegate_to: "{{ balsa_stays | first | default(inventory_hostname, true) }}"
  register: balsa_gone_found
  changed_when: false
  failed_when: false
  check_mode: false

- name: Reject a change in the number of groups
  ansible.builtin.fail:
    msg: "this cluster was created with {{ balsa_founded_groups }} groups, which the role cannot change: set balsa_groups to that number. Nothing was changed"
  when: balsa_founders != '' and balsa_founded_groups | int != balsa_groups | int

- name: Gather service facts
  ansible.builtin.service_facts:

- name: Determine whether the node is running and needs an upgrade
  ansible.builtin.set_fact:
    balsa_runs: "{{ (ansible_facts.services['balsa.service'] | default(ansible_facts.services['balsa'] | default({}))).state | default('') == 'running' }}"
    balsa_upgrade: "{{ balsa_wanted not in ['', balsa_installed] }}"

- name: Render the desired configuration
  ansible.builtin.set_fact:
    balsa_conf: "{{ lookup('ansible.builtin.template', 'balsa.conf.j2') }}"
  no_log: true

- name: Reject changes that a rolling restart cannot apply
  ansible.builtin.fail:
    msg: >-
      Nodes use balsa_port, balsa_tls and balsa_cluster_secret to connect to each other, so these must change on all nodes at the same time.
      Stop them all (ansible balsa -b -m service -a 'name=balsa state=stopped') and run this again, or revert the values. Nothing was changed
  vars:
    balsa_shared: '(?m)^(?:(?:tls-|cluster-|raft-)?port|cluster-secret) .*$'
  when:
    - balsa_founders != ''
    - ansible_play_hosts_all | map('extract', hostvars, 'balsa_runs') | select('defined') | select | length > 0
    - balsa_before.stdout | replace('"', '') | regex_findall(balsa_shared) | sort != balsa_conf | replace('"', '') | regex_findall(balsa_shared) | sort
