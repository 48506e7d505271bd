import { unreachable } from "../kernel/index.js";
import { profileOf, restoredMember } from "../models/etcd/index.js";
import type { HostStep } from "./context.js";
import type { EtcdChange } from "./events.js";
import type { HostEtcdConfig, HostState } from "./state.js";

/** Changes files on the host's disk, so the host may be off. */
export function changeEtcd({ host, out }: HostStep, change: EtcdChange): void {
  const setup = host.etcdSetup ?? { flags: {} };
  host.etcdSetup = setup;
  switch (change.do) {
    case "flags":
      host.etcdSetup = { ...setup, flags: change.flags };
      return;
    case "install":
      host.etcdSetup = { ...setup, version: change.version };
      return;
    case "wipe":
      if (host.etcd !== null) return;
      host.member = null;
      out.facts.push({ kind: "host.etcd-data", change: "deleted" });
      return;
    case "restore": {
      if (host.etcd !== null) return;
      const { name, seed } = host.config;
      const { backup, cluster: initialCluster, token: clusterToken } = change;
      const config = { name, seed, clusterState: "new", initialCluster, clusterToken } as const;
      host.member = restoredMember(config, backup);
      out.facts.push({ kind: "host.etcd-data", change: "restored" });
      return;
    }
    default:
      unreachable(change);
  }
}

const RELEASES = { "3.4": "3.4.23", "3.6": "3.6.16" } as const;

/** Returns the settings of the release that is installed, or that the image's tag names. `--pre-vote` follows its default, unless the scenario sets it otherwise. */
export function etcdConfigOf({ config: { etcd }, etcdSetup, daemons }: HostState): HostEtcdConfig {
  const tag = [...daemons.values()].find(({ name }) => name === "etcd")?.version;
  // Two releases model all others, unless operators change the version during the run.
  const isExact = tag === undefined || etcd.changesVersion === true;
  const version = etcdSetup?.version ?? (isExact ? tag : RELEASES[profileOf(tag).line]);
  if (version === undefined) return etcd;
  const isDefault = etcd.preVote === profileOf(etcd.version).preVote;
  const preVote = isDefault ? profileOf(version).preVote : etcd.preVote;
  return { ...etcd, version, preVote, strictReconfigCheck: true, stopsWithoutHandover: false };
}

const UNITS = ["etcd-member.service", "etcd2.service", "etcd3.service", "etcd.service"];

/** Returns the unit in which etcd runs, or else the one that the host's configuration mentions. */
export function etcdUnitOf({ daemons, systemd, config, etcdContainer }: HostState): string {
  for (const { name, unit } of daemons.values()) if (name === "etcd") return unit;
  if (etcdContainer !== undefined) return etcdContainer.unit;
  const paths = [...systemd.files.keys(), ...systemd.links.keys()].filter((path) =>
    /^\/(?:etc|run)\//.test(path),
  );
  const isMentioned = (unit: string) =>
    config.cloudConfig.includes(unit) || paths.some((path) => path.includes(`/${unit}`));
  return UNITS.find(isMentioned) ?? "etcd2.service";
}
