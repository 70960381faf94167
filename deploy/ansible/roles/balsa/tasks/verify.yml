---
- name: Check that the verification can be scheduled
  ansible.builtin.assert:
    that: ["'backup-to' in balsa_config", "ansible_service_mgr == 'systemd'"]
    fail_msg: balsa_backup_verify_schedule needs systemd, and backup-to in balsa_config
    quiet: true
  when: balsa_verifies

- name: Install the units that verify the backups
  ansible.builtin.template:
    src: "balsa-verify.{{ item }}.j2"
    dest: "/etc/systemd/system/balsa-verify.{{ item }}"
    mode: "0644"
  loop: [service, timer]
  register: balsa_verify_units
  when: balsa_verifies

- name: Look for the timer
  ansible.builtin.stat:
    path: /etc/systemd/system/balsa-verify.timer
  register: balsa_verify_timer

- name: Start or stop the timer
  ansible.builtin.systemd:
    name: balsa-verify.timer
    enabled: "{{ balsa_verifies }}"
    state: "{{ 'started' if balsa_verifies else 'stopped' }}"
    daemon_reload: "{{ balsa_verify_units.changed }}"
  when: balsa_verify_timer.stat.exists
