---
# Runs the role's checks of its variables. They must fail with the text in `refusal`, or pass if it is empty.
- name: Run the checks
  block:
    - name: Check the variables
      ansible.builtin.include_tasks: ../ansible/roles/balsa/tasks/check.yml
    - name: Note that they were accepted
      ansible.builtin.set_fact:
        said: ""
  rescue:
    - name: Note the refusal
      ansible.builtin.set_fact:
        said: "{{ ansible_failed_result.msg }}"

- name: The outcome is as expected
  ansible.builtin.assert:
    that: (refusal in said if refusal else said == '')
    quiet: true
