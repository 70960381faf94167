---
- name: Wait until the node has caught up and each group has a leader
  ansible.builtin.uri:
    url: "{{ balsa_http }}/readyz"
    # A user with permission to run INFO is told why the node is not ready.
    url_username: default
    url_password: "{{ balsa_password }}"
    force_basic_auth: true
    validate_certs: false
    return_content: true
    status_code: [200, 503, -1]
    timeout: 5
  register: balsa_ready
  until: balsa_ready.status == 200
  retries: "{{ (balsa_ready_seconds | int / 2) | int }}"
  delay: 2
  when: not ansible_check_mode
