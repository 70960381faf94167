---
# Certificates are reloaded without a restart. Like the passwords, the local files are generated in check mode too.
- name: Create the directory for the CA
  ansible.builtin.file:
    path: "{{ balsa_secrets }}"
    state: directory
    mode: "0700"
  delegate_to: localhost
  become: false
  run_once: true
  check_mode: false
  when: balsa_tls_files | length == 0

- name: Generate a CA for this cluster
  ansible.builtin.command:
    argv:
      - openssl
      - req
      - -x509
      - -newkey
      - ec
      - -pkeyopt
      - ec_paramgen_curve:prime256v1
      - -nodes
      - -days
      - "3650"
      - -subj
      - /CN=Balsa authority
      - -keyout
      - "{{ balsa_secrets }}/ca.key"
      - -out
      - "{{ balsa_secrets }}/ca.crt"
    creates: "{{ balsa_secrets }}/ca.crt"
  delegate_to: localhost
  become: false
  check_mode: false
  run_once: true
  when: balsa_tls_files | length == 0

- name: Generate the node's certificate
  ansible.builtin.shell:
    cmd: >-
      umask 077 &&
      openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj {{ ('/CN=' + inventory_hostname) | quote }}
      -keyout {{ inventory_hostname | quote }}.key -out {{ inventory_hostname | quote }}.csr &&
      printf 'subjectAltName=%s' {{ balsa_cert_names | quote }} > {{ inventory_hostname | quote }}.ext &&
      openssl x509 -req -days 3650 -in {{ inventory_hostname | quote }}.csr -extfile {{ inventory_hostname | quote }}.ext
      -CA ca.crt -CAkey ca.key -set_serial 0x{{ (inventory_hostname | hash('sha1'))[:16] }} -out {{ inventory_hostname | quote }}.crt &&
      rm {{ inventory_hostname | quote }}.csr {{ inventory_hostname | quote }}.ext
    chdir: "{{ balsa_secrets }}"
    creates: "{{ balsa_secrets }}/{{ inventory_hostname }}.crt"
  vars:
    balsa_cert_names: "DNS:{{ inventory_hostname }},DNS:localhost,IP:127.0.0.1{{ ',IP:' ~ balsa_address if balsa_address is match(balsa_is_address) else '' }}"
  delegate_to: localhost
  become: false
  check_mode: false
  when: balsa_tls_files | length == 0

- name: Install the certificates
  ansible.builtin.copy:
    src: "{{ item.from }}"
    dest: "/etc/balsa/{{ item.to }}"
    owner: balsa
    group: balsa
    mode: "0640"
  # The diff would expose the private key.
  diff: false
  loop:
    - {to: ca.crt, from: "{{ balsa_tls_files.ca | default(balsa_secrets + '/ca.crt') }}"}
    - {to: node.crt, from: "{{ balsa_tls_files.cert | default(balsa_secrets + '/' + inventory_hostname + '.crt') }}"}
    - {to: node.key, from: "{{ balsa_tls_files.key | default(balsa_secrets + '/' + inventory_hostname + '.key') }}"}
  loop_control:
    label: "{{ item.to }}"
