---
# Tasks that do not affect running nodes run on all hosts in parallel. Tasks that stop a node run on one host at a time.
- name: Check the variables
  ansible.builtin.import_tasks: check.yml

- name: Inspect the hosts
  ansible.builtin.import_tasks: look.yml

- name: Fetch the package
  ansible.builtin.include_tasks: fetch.yml
  when: balsa_upgrade

- name: Try the package and the JVM options
  ansible.builtin.include_tasks: try.yml
  when: balsa_upgrade or balsa_service_changes and balsa_java_opts != '' and balsa_installed != ''

- name: Report a change of the service's settings
  ansible.builtin.debug:
    msg: the environment, the JVM options or the writable paths change, which needs a restart
  changed_when: true
  when: balsa_service_changes and balsa_runs

- name: Prepare the hosts
  ansible.builtin.import_tasks: prepare.yml

- name: Start the nodes that are not running
  ansible.builtin.include_tasks: start.yml
  when: not balsa_runs

- name: Remove the nodes that are no longer in the inventory
  balsa_remove:
    file: /etc/balsa/balsa.conf
    node: "{{ item }}"
    remaining: "{{ groups['balsa'] | length }}"
    seconds: "{{ balsa_ready_seconds }}"
  loop: "{{ balsa_gone }}"
  when: inventory_hostname == balsa_stays | first

- name: Remove their names from /etc/hosts
  ansible.builtin.lineinfile:
    path: /etc/hosts
    regexp: "^\\S+ {{ item | regex_escape }}$"
    state: absent
    unsafe_writes: true
  loop: "{{ balsa_gone }}"
  when: balsa_hosts_file | bool

- name: Update one node at a time
  ansible.builtin.include_tasks: change.yml
  loop: "{{ ansible_play_hosts }}"
  loop_control:
    loop_var: balsa_turn
  when:
    - balsa_turn == inventory_hostname
    - balsa_runs
    - balsa_upgrade or balsa_restart | bool or balsa_service_changes or balsa_conf | trim != balsa_before.stdout | trim

- name: Apply the number of groups
  ansible.builtin.include_tasks: groups.yml
  when: balsa_groups is defined

- name: Schedule the verification of the backups
  ansible.builtin.import_tasks: verify.yml
