import { type Family, isAgentless } from "./family.js";
import type { OsFamily } from "./state.js";

/**
 * Unit files in /usr/lib/systemd/system of an OS image: those of CoreOS that cloud-configs refer
 * to. Their ExecStart= names the daemons that this simulator models.
 */
const VENDOR_UNITS: Readonly<Record<string, string>> = {
  "multi-user.target": `[Unit]
Description=Multi-User System
Requires=basic.target
After=basic.target
Wants=user-cloudinit.service update-engine.service locksmithd.service
`,
  "basic.target": `[Unit]
Description=Basic System
Wants=network-online.target
`,
  "network-online.target": `[Unit]
Description=Network is Online
`,
  "shutdown.target": `[Unit]
Description=Shutdown
DefaultDependencies=no
`,
  "user-cloudinit.service": `[Unit]
Description=Load cloud-config from user-data
Requires=network-online.target
After=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/coreos-cloudinit --from-file=/var/lib/coreos-install/user_data

[Install]
WantedBy=multi-user.target
`,
  "update-engine.service": `[Unit]
Description=Update Engine
After=network-online.target

[Service]
Type=simple
Restart=always
RestartSec=30
ExecStart=/usr/sbin/update_engine -foreground -logtostderr

[Install]
WantedBy=multi-user.target
`,
  "locksmithd.service": `[Unit]
Description=Cluster reboot manager
After=update-engine.service
Requires=update-engine.service

[Service]
Type=simple
Restart=always
RestartSec=10
EnvironmentFile=-/usr/share/coreos/update.conf
EnvironmentFile=-/etc/coreos/update.conf
ExecStart=/usr/lib/locksmith/locksmithd

[Install]
WantedBy=multi-user.target
`,
  "etcd2.service": `[Unit]
Description=etcd2

[Service]
Type=notify
Restart=always
RestartSec=10
TimeoutStartSec=0
ExecStart=/usr/bin/etcd2
`,
  "fleet.service": `[Unit]
Description=fleet daemon
After=etcd2.service

[Service]
Type=simple
Restart=always
RestartSec=10
ExecStart=/usr/bin/fleetd
`,
};

/** The unit that applies the OEM's config, /usr/share/oem/cloud-config.yml. */
export const OEM_CLOUDINIT = "system-cloudinit@usr-share-oem-cloud\\x2dconfig.yml.service";

/**
 * Additional units of an image for one provider. The OEM's config is applied first. The user's
 * config follows even if the first one failed, so its settings take precedence (coreos-cloudinit
 * 1.14, units/).
 */
const OEM_UNITS: Readonly<Record<string, string>> = {
  "system-config.target": `[Unit]
Description=Load system-provided cloud configs
Requires=${OEM_CLOUDINIT}
After=${OEM_CLOUDINIT}
`,
  [OEM_CLOUDINIT]: `[Unit]
Description=Load cloud-config from /usr/share/oem/cloud-config.yml
Before=system-config.target

[Service]
Type=oneshot
TimeoutSec=10min
RemainAfterExit=yes
ExecStart=/usr/bin/coreos-cloudinit --from-file=/usr/share/oem/cloud-config.yml
`,
  "user-cloudinit.service.d/10-oem.conf": `[Unit]
Wants=system-config.target
After=system-config.target
`,
};

/** The unit that updates hosts of another OS family, in place of update_engine and locksmithd. */
const AGENT_UNITS: Readonly<Record<OsFamily, { readonly name: string; readonly text: string }>> = {
  "fedora-coreos": {
    name: "zincati.service",
    text: `[Unit]
Description=Zincati Update Agent
After=network-online.target

[Service]
Type=simple
Restart=on-failure
RestartSec=10
ExecStart=/usr/libexec/zincati agent

[Install]
WantedBy=multi-user.target
`,
  },
  bottlerocket: {
    name: "apiserver.service",
    text: `[Unit]
Description=Bottlerocket API server
After=network-online.target

[Service]
Type=simple
Restart=always
RestartSec=10
ExecStart=/usr/bin/apiserver

[Install]
WantedBy=multi-user.target
`,
  },
};

/** Whether `vendorUnits` contains a unit of this name. */
export const isVendorUnit = (name: string): boolean => name in VENDOR_UNITS || name in OEM_UNITS;

/** Whether this unit updates hosts of this family. */
export const isAgentUnit = (family: OsFamily | undefined, unit: string): boolean =>
  family !== undefined && AGENT_UNITS[family].name === unit;

/** Returns the name of the unit that updates hosts of this family. */
export const agentUnit = (family: OsFamily): string => AGENT_UNITS[family].name;

/**
 * Returns the files in /usr/lib/systemd/system.
 *
 * @param oem - adds those of an image for one provider
 */
export function vendorUnits(
  oem: boolean,
  family: Family = "coreos",
): { readonly name: string; readonly text: string }[] {
  const units = { ...VENDOR_UNITS, ...(oem ? OEM_UNITS : {}) };
  const all = Object.entries(units).map(([name, text]) => ({ name, text }));
  if (family === "coreos" || family === "flatcar") return all;
  const agents = isAgentless(family) ? [] : [AGENT_UNITS[family]];
  const wanted = agents.map(({ name }) => name).join(" ");
  return all
    .filter(({ name }) => !COREOS_UPDATERS.includes(name))
    .map(({ name, text }) => ({ name, text: text.replace(COREOS_UPDATERS.join(" "), wanted) }))
    .concat(agents);
}

/** On Flatcar, /etc/coreos is a link to this file's folder. Here both files count, and this one wins. */
export const FLATCAR_UPDATE_CONF = "/etc/flatcar/update.conf";

/** What Flatcar's units have in addition to those of CoreOS. */
export const FLATCAR_UNITS = [
  {
    name: "locksmithd.service.d/10-flatcar.conf",
    text: `[Service]\nEnvironmentFile=-${FLATCAR_UPDATE_CONF}\n`,
  },
];

/** As listed in multi-user.target. */
const COREOS_UPDATERS: readonly string[] = ["update-engine.service", "locksmithd.service"];
