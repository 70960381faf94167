---
# The nodes start in parallel because a single node has no quorum.
- name: Report the configuration changes
  balsa_set:
    file: /etc/balsa/balsa.conf
    wanted: "{{ balsa_conf }}"
    running: false

- name: Install the package and the configuration
  ansible.builtin.include_tasks: place.yml

- name: Start the service
  ansible.builtin.service:
    name: balsa
    state: started
    enabled: true
  # In check mode, the service may not be installed yet.
  when: not ansible_check_mode or balsa_installed != ''

- name: Wait until the node is ready
  ansible.builtin.include_tasks: ready.yml
