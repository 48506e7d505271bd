# The usual playbook for a patch. patch-policy.yaml asks the same of Orrery.
- name: Patch one host at a time
  hosts: all
  serial: 1
  tasks:
    - name: Upgrade all packages
      ansible.builtin.apt:
        update_cache: true
        upgrade: dist

    - name: See whether a reboot is required
      ansible.builtin.stat:
        path: /run/reboot-required
      register: reboot_required

    - name: Reboot
      ansible.builtin.reboot:
      when: reboot_required.stat.exists

    - name: Wait for the service
      ansible.builtin.command: systemctl is-active app.service
      register: app
      changed_when: false
      until: app.rc == 0
      retries: 60
      delay: 1
