import type { HostState } from "../../../../host/index.js";
import { type Micros, type NodeIndex, SECOND } from "../../../../kernel/index.js";
import { defineCheck, type OperatorFact } from "../check.js";
import { Calm } from "./calm.js";

/**
 * With --strict-reconfig-check, voters must have been connected for 5 s. Another 3 s let them find each other after a
 * disturbance.
 */
const HEALTHY_AFTER: Micros = 8 * SECOND;

/** An operator's client tries again once a second. */
const CHANGED_WITHIN: Micros = 4 * SECOND;

/** A change that an operator wants while the cluster is healthy. */
interface WantedChange {
  readonly kind: "member-add" | "member-remove";
  readonly host: NodeIndex;
  readonly at: Micros;
}

/** Checks that operators can change the members of a healthy cluster. */
export const etcdChangesCheck = defineCheck({
  invariants: {
    "etcd-healthy-changes": "a cluster whose members are all connected adds and removes members",
  },
  situations: {
    "etcd-healthy-change": "an operator changed the members of a healthy cluster",
  },
  create(hosts, { violate, reach }) {
    let wanted: WantedChange[] = [];
    /** Hosts that were added as members and may never have run. */
    const added = new Set<NodeIndex>();
    const calm = new Calm();

    const want = ({ do: kind, host: name }: OperatorFact, at: Micros): void => {
      if (kind !== "member-add" && kind !== "member-remove") return;
      const host = hosts.findIndex(({ config }) => config.name === name);
      if (calm.lasts(at) < HEALTHY_AFTER || host === -1) return;
      const isMember = isRunning(hosts[host]) || added.has(host);
      if (isMember === (kind === "member-add") || !othersRun(hosts, host)) return;
      reach("etcd-healthy-change");
      wanted.push({ kind, host, at });
    };

    const settle = (kind: WantedChange["kind"]): void => {
      const change = wanted.find((one) => one.kind === kind);
      if (change === undefined) return;
      wanted = wanted.filter((one) => one !== change);
      if (kind === "member-add") added.add(change.host);
      else added.delete(change.host);
    };

    return {
      on: {
        ...calm.on,
        "operator.action"(action, { at }) {
          calm.perform(action.do, at);
          want(action, at);
        },
        "etcd.member-added": () => settle("member-add"),
        "etcd.member-removed": () => settle("member-remove"),
      },
      everySecond(at) {
        if (wanted.length === 0) return;
        wanted = wanted.filter((change) => calm.lasts(at) > at - change.at);
        const late = wanted.find((change) => at - change.at > CHANGED_WITHIN);
        if (late === undefined) return;
        wanted = wanted.filter((change) => change !== late);
        const name = hosts[late.host]?.config.name;
        const detail = `${late.kind} ${name} has no effect, although all members are connected`;
        violate("etcd-healthy-changes", detail, [late.host]);
      },
    };
  },
});

function isRunning(host: HostState | undefined): boolean {
  return (host?.member?.run ?? null) !== null;
}

/** Whether at least two other members run, and no other one is down. */
function othersRun(hosts: readonly HostState[], host: NodeIndex): boolean {
  const others = hosts.filter(({ member }, node) => node !== host && member !== null);
  return others.length > 1 && others.every(isRunning);
}
