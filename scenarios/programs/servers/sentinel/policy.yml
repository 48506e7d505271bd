reboot:
  max_reboots: 1
  wait: 5s
