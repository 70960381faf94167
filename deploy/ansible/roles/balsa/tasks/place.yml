---
# Installs the package and the configuration on a stopped node.
- name: Write the configuration
  ansible.builtin.template:
    src: balsa.conf.j2
    dest: /etc/balsa/balsa.conf
    owner: balsa
    group: balsa
    mode: "0640"
  # The diff would expose the passwords.
  diff: false

- name: Install from the repositories
  ansible.builtin.package:
    name: balsa
    state: present
  # balsa_package may be omitted once a package is installed.
  when: balsa_package == '' and balsa_installed == ''

- name: Install the package file
  when: balsa_upgrade
  block:
    - name: Copy the package to the host
      ansible.builtin.copy:
        src: "{{ balsa_package }}"
        dest: "/var/cache/{{ balsa_package | basename }}"
        mode: "0644"
      when: "'://' not in balsa_package"

    - name: Download the package
      ansible.builtin.get_url:
        url: "{{ balsa_package }}"
        dest: "/var/cache/{{ balsa_package | basename }}"
        mode: "0644"
      when: "'://' in balsa_package"

    # In check mode, the package has not been copied.
    - name: Install the deb
      ansible.builtin.apt:
        deb: "/var/cache/{{ balsa_package | basename }}"
        allow_downgrade: true
      when: balsa_package is search('[.]deb$') and not ansible_check_mode

    - name: Unpack the tar
      ansible.builtin.include_tasks: tar.yml
      when: balsa_package is search('[.]gz$') and not ansible_check_mode

    - name: Remove the package file
      ansible.builtin.file:
        path: "/var/cache/{{ balsa_package | basename }}"
        state: absent
