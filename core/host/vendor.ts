import type { Family } from "./family.js";
import type { OsFamily } from "./state.js";

/** Files in /usr/lib/systemd/system, by name. Their ExecStart= names the daemons that are modelled. */
type Units = Readonly<Record<string, string>>;

/** The units that cloud-configs refer to, as CoreOS had them. Hosts of every family accept a cloud-config. */
const COMMON_UNITS: Units = {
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
const OEM_UNITS: Units = {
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

/** On Flatcar, /etc/coreos is a link to this file's folder. Here both files count, and this one wins. */
export const FLATCAR_UPDATE_CONF = "/etc/flatcar/update.conf";

/** The unit that updates hosts of another OS family, in place of update_engine and locksmithd. */
const AGENTS: Readonly<Record<OsFamily, string>> = {
  "fedora-coreos": "zincati.service",
  bottlerocket: "apiserver.service",
};

/** CoreOS keeps the units of its time. */
const COREOS_UPDATERS: Units = {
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
};

/**
 * After systemd/ of flatcar/update_engine (33c1cab8) and flatcar/locksmith (439d44f2). With the strategy `off`,
 * locksmithd exits with 0 and stays stopped. update_engine is ready at once, where the real one takes a name on D-Bus.
 */
const FLATCAR_UPDATERS: Units = {
  "update-engine.service": `[Unit]
Description=Update Engine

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

[Service]
Type=simple
Restart=on-failure
RestartSec=10
EnvironmentFile=-/usr/share/coreos/update.conf
EnvironmentFile=-/etc/coreos/update.conf
EnvironmentFile=-${FLATCAR_UPDATE_CONF}
ExecStart=/usr/lib/locksmith/locksmithd

[Install]
WantedBy=multi-user.target
`,
};

/**
 * After dist/systemd/ of coreos/zincati (0203478b). It waits for the end of the boot, so that a release that breaks
 * the boot doesn't spread. It is ready at once, where the real one notifies systemd.
 */
const ZINCATI = `[Unit]
Description=Zincati Update Agent
Requires=boot-complete.target
After=network.target multi-user.target boot-complete.target

[Service]
Type=simple
Restart=on-failure
RestartSec=10
ExecStart=/usr/libexec/zincati agent

[Install]
WantedBy=multi-user.target
`;

/** Users' health checks attach to this target with RequiredBy= and Before= (systemd.special(7)). */
const BOOT_COMPLETE = `[Unit]
Description=Boot Completion Check
Requires=sysinit.target
After=sysinit.target
`;

const BOTTLEROCKET_API = `[Unit]
Description=Bottlerocket API server
After=network-online.target

[Service]
Type=simple
Restart=always
RestartSec=10
ExecStart=/usr/bin/apiserver

[Install]
WantedBy=multi-user.target
`;

/** What the image of a family has besides the common units. */
interface FamilyUnits {
  /** The units that multi-user.target wants. */
  readonly enabled: Units;
  /** The units that start only if another one needs them. */
  readonly others?: Units;
}

const FAMILY_UNITS: Readonly<Record<Family, FamilyUnits>> = {
  coreos: { enabled: COREOS_UPDATERS },
  flatcar: { enabled: FLATCAR_UPDATERS },
  "fedora-coreos": {
    enabled: { [AGENTS["fedora-coreos"]]: ZINCATI },
    others: { "boot-complete.target": BOOT_COMPLETE },
  },
  bottlerocket: { enabled: { [AGENTS.bottlerocket]: BOTTLEROCKET_API } },
  rauc: { enabled: {} },
  sysupdate: { enabled: {} },
  bootc: { enabled: {} },
  packages: { enabled: {} },
};

function multiUserTarget(enabled: Units): string {
  return `[Unit]
Description=Multi-User System
Requires=basic.target
After=basic.target
Wants=user-cloudinit.service ${Object.keys(enabled).join(" ")}
`;
}

/** Whether `vendorUnits` contains a unit of this name for CoreOS and Flatcar. */
export const isVendorUnit = (name: string): boolean =>
  name in COMMON_UNITS || name in COREOS_UPDATERS || name in OEM_UNITS;

/** Whether this unit updates hosts of this family. */
export const isAgentUnit = (family: OsFamily | undefined, unit: string): boolean =>
  family !== undefined && AGENTS[family] === unit;

/** Returns the name of the unit that updates hosts of this family. */
export const agentUnit = (family: OsFamily): string => AGENTS[family];

/**
 * Returns the files in /usr/lib/systemd/system.
 *
 * @param oem - adds those of an image for one provider
 */
export function vendorUnits(
  oem: boolean,
  family: Family = "coreos",
): { readonly name: string; readonly text: string }[] {
  const { enabled, others } = FAMILY_UNITS[family];
  const units = {
    "multi-user.target": multiUserTarget(enabled),
    ...COMMON_UNITS,
    ...enabled,
    ...others,
    ...(oem ? OEM_UNITS : {}),
  };
  return Object.entries(units).map(([name, text]) => ({ name, text }));
}
