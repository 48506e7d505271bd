orrery: 1
name: rebooter
duration: 2m
plugins: [rebooter.mjs]
hosts:
  - group: node
    count: 3
    address: 10.0.0.1
    os: { version: 1000.0.0 }
    boot: 5s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: node-1=http://10.0.0.1:2380,node-2=http://10.0.0.2:2380,node-3=http://10.0.0.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
          advertise-client-urls: http://$private_ipv4:2379
          listen-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
        units:
          - { name: etcd2.service, command: start }
          - name: rebooter.service
            command: start
            content: |
              [Service]
              ExecStart=/opt/bin/rebooter
              Restart=always
