# What patch.yml asks of Ansible, as a policy of Orrery.
install: apt-get update && apt-get -y dist-upgrade
soak: 0s
reboot:
  healthy: { unit: app.service }
