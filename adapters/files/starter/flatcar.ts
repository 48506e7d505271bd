/**
 * The keys of a group of Flatcar hosts. Flatcar has no fleet, so the service is a unit of every host.
 *
 * @param discovery - URL at which the members of etcd find each other
 * @param unit - name of the service without `.service`, or null
 */
export function flatcarConfig(discovery: string, unit: string | null): string {
  const service = `          - name: ${unit}.service
            enabled: true
            contents: |
              [Service]
              ExecStart=/opt/bin/${unit}
              Restart=on-failure

              [Install]
              WantedBy=multi-user.target
`;
  return `    # The config that sets up a Flatcar host, once, at its first boot. butane_file: takes it from a file.
    butane: |
      variant: flatcar
      version: 1.1.0
      storage:
        files:
          - path: /etc/flatcar/update.conf
            overwrite: true # the image has this file, so the boot would fail without it
            contents:
              inline: |
                # One host reboots at a time.
                REBOOT_STRATEGY=etcd-lock
      systemd:
        units:
          - name: etcd-member.service
            enabled: true
            dropins:
              - name: 20-cluster.conf
                contents: |
                  [Unit]
                  Requires=coreos-metadata.service
                  After=coreos-metadata.service

                  [Service]
                  EnvironmentFile=/run/metadata/flatcar
                  ExecStart=
                  ExecStart=/usr/lib/coreos/etcd-wrapper --name %H --enable-v2 \\
                    --discovery ${discovery} \\
                    --advertise-client-urls http://\${COREOS_CUSTOM_PRIVATE_IPV4}:2379 \\
                    --initial-advertise-peer-urls http://\${COREOS_CUSTOM_PRIVATE_IPV4}:2380 \\
                    --listen-client-urls http://0.0.0.0:2379 \\
                    --listen-peer-urls http://\${COREOS_CUSTOM_PRIVATE_IPV4}:2380
${unit === null ? "" : service}`;
}
