reboot:
  max_reboots: 1
  healthy: { url: "http://localhost:2379/health" }
