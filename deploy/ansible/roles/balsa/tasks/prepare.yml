---
- name: Create the group
  ansible.builtin.group:
    name: balsa
    system: true

- name: Create the user
  ansible.builtin.user:
    name: balsa
    group: balsa
    system: true
    home: /var/lib/balsa
    create_home: false
    shell: /usr/sbin/nologin

- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: balsa
    group: balsa
    mode: "0750"
  loop: [/etc/balsa, /var/lib/balsa]

- name: Create the directories for the settings of the service
  ansible.builtin.file:
    path: "{{ item | dirname }}"
    state: directory
    mode: "0755"
  loop: ["{{ balsa_environment_file }}", "{{ balsa_unit_file }}"]

# An existing directory, such as a mount point, keeps its owner and mode.
- name: Create the missing writable directories
  ansible.builtin.command:
    argv: [install, -d, -o, balsa, -g, balsa, -m, "750", "{{ item }}"]
    creates: "{{ item }}"
  loop: "{{ balsa_writable }}"

- name: Install the backup keys
  ansible.builtin.copy:
    src: "{{ item.0 }}"
    dest: "{{ item.1 }}"
    owner: balsa
    group: balsa
    mode: "0600"
  diff: false
  loop: "{{ balsa_key_copies }}"

- name: Add the node names to /etc/hosts
  ansible.builtin.blockinfile:
    path: /etc/hosts
    create: true
    mode: "0644"
    marker: "# {mark} nodes of Balsa"
    # Otherwise the host's own name may resolve only to a loopback address.
    insertbefore: BOF
    block: |
      {% for host in groups['balsa'] | sort %}
      {% set address = hostvars[host].balsa_address | default(hostvars[host].ansible_host) | default(host) %}
      {% if address is match(balsa_is_address) %}
      {{ address }} {{ host }}
      {% endif %}
      {% endfor %}
      {% for host in balsa_gone_found.results if host.stdout | default('') %}
      {{ host.stdout.split() | first }} {{ host.item }}
      {% endfor %}
    # In containers the file is a bind mount, which cannot be replaced atomically.
    unsafe_writes: true
  when: balsa_hosts_file | bool

- name: Install an init script on hosts without systemd
  ansible.builtin.template:
    src: balsa.init.j2
    dest: /etc/init.d/balsa
    owner: root
    group: root
    mode: "0755"
  when: ansible_service_mgr != 'systemd'

- name: Set up the certificates
  ansible.builtin.include_tasks: tls.yml
  when: balsa_tls | bool
