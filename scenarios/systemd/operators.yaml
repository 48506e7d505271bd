# Operators start, stop and restart units at random, also while earlier commands still run.
# yaml-language-server: $schema=../schema.json
orrery: 1
name: systemd-operators
about: >-
  Each host has a few units with other dependencies between them. Every seed runs other commands. What systemd
  does with them is checked against its manual pages.
duration: 70s
# Its units are made to fail, and to stop each other.
accept: [recovery]
hosts:
  - name: chain
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Service]\nType=notify\nExecStart=/opt/slow" }
          - { name: b.service, content: "[Unit]\nRequires=a.service\nAfter=a.service\n[Service]\nType=notify\nExecStart=/opt/slow" }
          - { name: c.service, content: "[Unit]\nBindsTo=b.service\nAfter=b.service\n[Service]\nExecStart=/opt/up\nExecStop=/bin/sleep 1" }
          - { name: d.service, content: "[Unit]\nPartOf=b.service\nAfter=a.service\n[Service]\nExecStartPre=/bin/sleep 1\nExecStart=/opt/up" }
          - { name: e.service, content: "[Unit]\nWants=d.service c.service\nBefore=d.service\n[Service]\nExecStart=/opt/up\nExecStartPost=/bin/sleep 1\nExecStopPost=/bin/sleep 1" }
          - { name: f.service, content: "[Unit]\nRequisite=a.service\nAfter=a.service\n[Service]\nExecStart=/opt/up\nExecReload=/bin/sleep 1" }
          - { name: all.target, content: "[Unit]\nRequires=b.service\nWants=e.service" }
  - name: rivals
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Unit]\nConflicts=b.service\n[Service]\nType=notify\nExecStart=/opt/slow" }
          - { name: b.service, content: "[Unit]\nAfter=a.service\n[Service]\nExecStart=/opt/slow" }
          - { name: c.service, content: "[Unit]\nConflicts=a.service\nBefore=a.service\n[Service]\nExecStart=/opt/up\nExecStop=/bin/sleep 1" }
          - { name: d.service, content: "[Unit]\nRequires=a.service\n[Service]\nExecStart=/opt/up" }
          - { name: e.service, content: "[Unit]\nWants=b.service\nAfter=b.service\n[Service]\nExecStart=/opt/up" }
          - { name: f.service, content: "[Unit]\nPropagatesReloadTo=b.service e.service\n[Service]\nExecStart=/opt/up\nExecReload=/bin/sleep 1" }
          - { name: all.target, content: "[Unit]\nWants=d.service e.service\nAfter=d.service e.service" }
  - name: failures
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Unit]\nOnFailure=f.service\n[Service]\nType=notify\nTimeoutStartSec=4\nExecStart=/opt/unready" }
          - { name: b.service, content: "[Unit]\nRequires=a.service\nAfter=a.service\n[Service]\nExecStart=/opt/up" }
          - { name: c.service, content: "[Unit]\nStartLimitIntervalSec=20\nStartLimitBurst=3\n[Service]\nRestart=on-failure\nRestartSec=2\nExecStart=/opt/fails\nExecStopPost=/bin/sleep 1" }
          - { name: d.service, content: "[Unit]\nWants=c.service\nAfter=c.service\n[Service]\nType=oneshot\nExecStart=/bin/sleep 1\nExecStart=/bin/sleep 1" }
          - { name: e.service, content: "[Unit]\nRequires=d.service\nAfter=d.service\n[Service]\nTimeoutStopSec=3\nExecStart=/opt/stubborn" }
          - { name: f.service, content: "[Unit]\nAfter=e.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 1" }
          - { name: all.target, content: "[Unit]\nRequires=e.service\nWants=b.service f.service" }
  - name: companions
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Unit]\nStopWhenUnneeded=yes\n[Service]\nExecStart=/opt/slow" }
          - { name: b.service, content: "[Unit]\nRequires=a.service\nAfter=a.service\nUpholds=c.service\n[Service]\nExecStart=/opt/up" }
          - { name: c.service, content: "[Unit]\nPartOf=b.service\n[Service]\nExecStart=/opt/ends" }
          - { name: d.service, content: "[Unit]\nPropagatesStopTo=e.service\nAfter=e.service\n[Service]\nType=forking\nExecStart=/opt/slow" }
          - { name: e.service, content: "[Service]\nRestart=always\nRestartSec=3\nExecStart=/opt/ends" }
          - { name: f.service, content: "[Unit]\nWants=e.service\nOnSuccess=c.service\n[Service]\nExecStart=/opt/ends" }
          - { name: all.target, content: "[Unit]\nUpholds=d.service\nWants=f.service b.service" }
  - name: clockwork
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Service]\nType=oneshot\nExecStart=/bin/sleep 2" }
          - { name: b.service, content: "[Service]\nExecStart=/opt/ends" }
          - { name: c.service, content: "[Service]\nType=oneshot\nExecStart=/bin/sleep 1" }
          - { name: d.service, content: "[Service]\nExecStart=/opt/up" }
          - { name: a.timer, content: "[Timer]\nOnActiveSec=5\nOnUnitActiveSec=7" }
          - { name: b.timer, content: "[Timer]\nOnBootSec=12\nOnUnitInactiveSec=4" }
          - { name: c.timer, content: "[Timer]\nOnActiveSec=2\nOnActiveSec=9\nOnStartupSec=30" }
          - { name: d.timer, content: "[Timer]\nOnActiveSec=3\nOnUnitActiveSec=20\nUnit=d.service" }
  - name: resources
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Unit]\nRequires=data.mount\nAfter=data.mount\n[Service]\nExecStart=/opt/up" }
          - { name: b.service, content: "[Unit]\nBindsTo=data.mount\nAfter=data.mount\n[Service]\nExecStart=/opt/slow" }
          - { name: c.service, content: "[Unit]\nRequires=c.socket\nAfter=c.socket\n[Service]\nExecStart=/opt/up" }
          - { name: d.service, content: "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 1" }
          - { name: e.service, content: "[Unit]\nWants=a.service c.service\n[Service]\nType=idle\nExecStart=/opt/ends" }
          - { name: f.service, content: "[Service]\nType=exec\nRuntimeMaxSec=5\nRestart=on-failure\nRestartSec=1\nExecStart=/opt/up" }
          - { name: data.mount, content: "[Mount]\nWhat=/dev/sdb1\nWhere=/data" }
          - { name: c.socket, content: "[Socket]\nListenStream=80\nExecStartPre=/bin/sleep 1" }
          - { name: d.path, content: "[Path]\nPathExists=/etc/os-release" }
  - name: endings
    member: false
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - { name: a.service, content: "[Service]\nRestart=on-abnormal\nExecStart=/opt/fails" }
          - { name: b.service, content: "[Service]\nRestart=on-success\nRestartSec=1\nExecStart=/opt/ends" }
          - { name: c.service, content: "[Service]\nRestart=on-abort\nRestartSec=1\nExecStart=/opt/slow" }
          - { name: d.service, content: "[Service]\nRestart=on-abnormal\nRestartSec=2\nExecStart=/opt/up" }
          - { name: e.service, content: "[Service]\nRestart=on-watchdog\nExecStart=/opt/fails" }
          - { name: f.service, content: "[Unit]\nStartLimitIntervalSec=30\nStartLimitBurst=2\n[Service]\nRestart=always\nRestartSec=4\nExecStart=/opt/fails" }
containers: {}
processes:
  slow: { ready_after: 500ms..3s, stop_takes: 500ms..3s }
  fails: { exits: { after: 1s..3s, code: 1 } }
  ends: { exits: { after: 4s..8s } }
  unready: { ready_after: 3s..5s }
  stubborn: { stop_takes: never }
faults:
  budget:
    from: 10s
    until: 60s
    keep: nothing
    hosts_at_once: 1
    kill-process: { count: 0..8, for: 1ms, units: [a.service, b.service, c.service, d.service] }
operators:
  - { from: 5s, until: 60s, count: 60..120, do: [start, start, stop, restart, try-restart], units: "{a,b,c,d,e,f}.service", hosts: [chain, rivals, failures, companions, clockwork, resources, endings] }
  - { from: 5s, until: 60s, count: 5..20, do: [start, stop, restart], units: all.target, hosts: "*" }
  - { from: 5s, until: 60s, count: 0..20, do: [reload, reload-or-restart], units: "{b,e,f}.service", hosts: "*" }
  - { from: 5s, until: 60s, count: 6..16, do: [start, start, stop, restart], units: "{a,b,c,d}.timer", hosts: clockwork }
  - { from: 5s, until: 60s, count: 4..12, do: [start, start, stop, restart], units: [data.mount, c.socket, d.path], hosts: resources }
