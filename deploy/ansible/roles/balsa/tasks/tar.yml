---
- name: Remove the previous version
  ansible.builtin.file:
    path: /usr/lib/balsa
    state: absent

- name: Unpack the archive
  ansible.builtin.unarchive:
    src: "/var/cache/{{ balsa_package | basename }}"
    dest: /usr/lib
    remote_src: true

- name: Link the launcher into /usr/bin
  ansible.builtin.file:
    src: /usr/lib/balsa/balsa
    dest: /usr/bin/balsa
    state: link

- name: Install the systemd unit
  ansible.builtin.copy:
    src: /usr/lib/balsa/balsa.service
    dest: /etc/systemd/system/balsa.service
    remote_src: true
    mode: "0644"
  when: ansible_service_mgr == 'systemd'

- name: Reload systemd
  ansible.builtin.systemd:
    daemon_reload: true
  when: ansible_service_mgr == 'systemd'
