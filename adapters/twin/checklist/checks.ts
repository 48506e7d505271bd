/** The checks of the checklist that ask whether the hosts and their cluster are ready. */

import {
  hindrance,
  isIgnored,
  isServing,
  threatToWayBack,
} from "../../../core/operate/rollout/index.js";
import type { HostStatus, MemberStatus } from "../../../core/operate/status/index.js";
import { armedSlot, describeUnlisted, describeUnread } from "../../../core/operate/status/index.js";
import { quorumOf } from "../../../core/rules/policy/index.js";
import { counted, groupBy } from "../../../core/view/index.js";
import { gateName } from "../steps/index.js";
import type { Evidence, Examined, Finding } from "./evidence.js";

const isDue = ({ standing }: Examined): boolean => standing === "todo";

export function hosts({ config, examined, silent, isResuming }: Evidence): Finding[] {
  const unknown = isResuming ? "remark" : "unknown";
  const lacking = examined.filter(isDue).flatMap(({ host, premises }): Finding[] => {
    if (typeof premises === "string")
      return [{ host, result: unknown, text: "could not be examined", detail: premises }];
    return (premises?.missing ?? []).map((name) => ({
      host,
      result: "fails",
      text: `has no program ${name}`,
    }));
  });
  const unanswered = silent.map(({ host, error }): Finding => {
    if (config.unreachable?.includes(host)) {
      const text = "no answer, so it is left out; make sure that this release is not the cause";
      return { host, result: unknown, text, detail: error };
    }
    const result = config.observed?.includes(host) ? "remark" : unknown;
    return { host, result, text: "no answer", detail: error };
  });
  const inhibited = examined.filter(isDue).flatMap(({ host, status }) =>
    (status.inhibitors ?? []).map(
      (holder): Finding => ({
        host,
        result: "remark",
        text: `its reboot waits for the inhibitor lock of ${holder}`,
      }),
    ),
  );
  const undecided = examined.flatMap(({ host, standing, status }): Finding[] => {
    const isLeft = standing === "left" && config.version === "" && !config.observed?.includes(host);
    if (!isLeft || status.rebootDoubt === undefined) return [];
    const text = `left out, because it may or may not need a reboot (${status.rebootDoubt}). If it does, create /run/reboot-required there`;
    return [{ host, result: unknown, text }];
  });
  return [...lacking, ...unanswered, ...undecided, ...inhibited];
}

export function gates({ examined }: Evidence): Finding[] {
  return examined.flatMap(({ host, standing, gates: tried }) =>
    tried.map(({ gate, problem, isUnknown }): Finding => {
      if (problem === "") return { host, result: "ok", text: `${gateName(gate)} passes` };
      const text = `${gateName(gate)} ${isUnknown ? "could not be asked" : "fails today"}`;
      // The rollout doesn't change such a host, and only counts it as down.
      const isLeft = standing === "left" || standing === "failed";
      return {
        host,
        result: isLeft ? "remark" : isUnknown ? "unknown" : "fails",
        text,
        detail: problem,
      };
    }),
  );
}

export function baseline({ examined }: Evidence): Finding[] {
  return examined.filter(isDue).flatMap(({ host, status }): Finding[] => {
    const [detail] = describeUnread(status, ["baseline"]);
    if (detail !== undefined) return [{ host, result: "fails", text: "it cannot be read", detail }];
    const text = "its units, programs, ports, addresses, routes and mounts must be back afterwards";
    const remarks = describeUnlisted(status.unlisted).map(
      (part) => `its baseline leaves out ${part}`,
    );
    if (remarks.length === 0) return [{ host, result: "ok", text }];
    return remarks.map((remark) => ({ host, result: "remark", text: remark }));
  });
}

export function nextBoot({ config: { policy }, examined, isResuming }: Evidence): Finding[] {
  // The driver that began has passed this check, and a refusal now would leave a host in the middle of its update.
  const [fails, unknown] = isResuming
    ? (["remark", "remark"] as const)
    : (["fails", "unknown"] as const);
  return examined.filter(isDue).flatMap(({ host, status }): Finding[] => {
    if (status.bootRisks === undefined) return [];
    const findings = status.bootRisks
      .filter(({ name }) => !isIgnored(policy, name))
      .map(({ name, reason }): Finding => ({ host, result: fails, text: `${name} ${reason}` }));
    const detail = status.unread?.nextBoot;
    if (detail !== undefined)
      findings.push({ host, result: unknown, text: "a part is unread", detail });
    if (findings.length > 0) return findings;
    return [{ host, result: "ok", text: "its units, mounts and addresses are set to come back" }];
  });
}

/** A command that succeeds nowhere is more likely misspelt than right, and a primary would go first. */
export function order({ examined }: Evidence): Finding[] {
  const asked = examined.flatMap(({ host, last }) => (last === null ? [] : { host, ...last }));
  const [first] = asked;
  const found = asked.filter(({ problem, isTimedOut }) => problem === "" || isTimedOut);
  if (first === undefined || !examined.some(isDue)) return [];
  if (found.length === 0)
    return [{ result: "unknown", text: "reboot.last succeeds on no host", detail: first.problem }];
  return found.map(({ host }) => ({ host, result: "ok", text: "goes last, as things are now" }));
}

const ROLES: Readonly<Partial<Record<MemberStatus["role"], string>>> = {
  down: "its member doesn't answer",
  "no-leader": "its member has no leader",
  unknown: "its member could not be asked",
};

const TROUBLES: Readonly<Record<NonNullable<MemberStatus["trouble"]>, string>> = {
  behind: "its member lags behind the leader",
  "no-read": "its member fails a linearizable read",
};

export function etcd({ config, examined }: Evidence): Finding[] {
  const members = examined.flatMap((each) =>
    each.status.etcd === null ? [] : [{ ...each, member: each.status.etcd }],
  );
  const result = config.policy.keepsQuorum && members.some(isDue) ? "fails" : "remark";
  const troubled = members.flatMap((each): Finding[] => {
    const { host, member, status } = each;
    const text = ROLES[member.role] ?? (member.trouble && TROUBLES[member.trouble]);
    if (text === undefined) return [];
    if (member.role !== "unknown")
      return [{ host, result: isDue(each) ? "fails" : "remark", text }];
    const [detail] = describeUnread(status, ["etcd"]);
    return [
      { host, result: result === "fails" ? "unknown" : result, text, ...(detail && { detail }) },
    ];
  });
  const answering = members.filter(({ member }) => member.voters !== null);
  const clusters = [...groupBy(answering, ({ member }) => member.cluster ?? "")].flatMap(
    ([, same]): Finding[] => {
      const voters = Math.max(...same.map(({ member }) => member.voters ?? 0));
      const working = same.filter(
        ({ status, member }) => isServing(status) && member.role !== "learner",
      ).length;
      const needed = quorumOf(voters);
      const text = `${working} of ${counted(voters, "member")} work, and the quorum needs ${needed}`;
      const alarms = [...new Set(same.flatMap(({ member }) => member.alarms ?? []))];
      return [
        { result: working > needed ? "ok" : result, text },
        ...alarms.map(
          (alarm): Finding => ({
            result,
            text: `the alarm ${alarm} is raised; see etcdctl alarm list`,
          }),
        ),
      ];
    },
  );
  return [...troubled, ...clusters];
}

function isHealthy({ note, standing, gates: tried }: Examined): boolean {
  const passes = tried.every(({ problem }) => problem === "");
  return passes && standing !== "updating" && !note?.isLeftOut;
}

export function groups({ config, examined }: Evidence): Finding[] {
  return (config.policy.groups ?? []).map(({ name, machines, min }): Finding => {
    const names = new Set(machines);
    const own = examined.filter(({ host }) => names.has(host));
    const healthy = own.filter(isHealthy).length;
    const text = `${name} has ${healthy} of ${counted(machines.length, "host")} healthy, and needs ${min}`;
    if (!own.some(isDue)) return { result: healthy < min ? "remark" : "ok", text };
    return healthy > min
      ? { result: "ok", text }
      : { result: "fails", text: `${text}, so it can spare none` };
  });
}

/** Says why a host may have an agent that Orrery doesn't know. */
function agentDoubts({ system, unknownTimers = [] }: HostStatus): string[] {
  const timers = unknownTimers.map(
    (timer) => `${timer} may update or reboot it; check what that timer starts`,
  );
  if (system !== "unknown") return timers;
  return [...timers, "its update system is unknown, and may have an agent that reboots it"];
}

export function agents({ config, examined }: Evidence): Finding[] {
  return examined.flatMap((each): Finding[] => {
    const { host, status } = each;
    const [detail] = describeUnread(status, ["units"]);
    if (detail !== undefined)
      return [
        {
          host,
          result: isDue(each) ? "unknown" : "remark",
          text: "they could not be read",
          detail,
        },
      ];
    const texts = status.agents.map((agent) => hindrance(agent, config.version)).filter(Boolean);
    const doubts = agentDoubts(status).map(
      (text): Finding => ({ host, result: isDue(each) ? "unknown" : "remark", text }),
    );
    if (texts.length + doubts.length === 0)
      return [{ host, result: "ok", text: "none interferes, now or after the next boot" }];
    const result = isDue(each) ? "fails" : "remark";
    return [...texts.map((text): Finding => ({ host, result, text })), ...doubts];
  });
}

/** No agent holds up a way back. Hosts that are back already are at risk too. */
export function agentsOnWayBack({ config, examined }: Evidence): Finding[] {
  return examined
    .filter(({ host }) => !config.observed?.includes(host))
    .flatMap(({ host, status }) => {
      const isUnread = status.unread?.units !== undefined;
      const texts = isUnread ? ["they could not be read"] : status.agents.map(threatToWayBack);
      return [...texts, ...agentDoubts(status)]
        .filter(Boolean)
        .map((text): Finding => ({ host, result: "remark", text }));
    });
}

function keptSlot({ host, status }: Examined): Finding {
  const kept = "the running slot is kept";
  if (status.hasGuard)
    return { host, result: "ok", text: `${kept}, and the guard unit is installed` };
  const text = `${kept}, but without the guard unit, a release that breaks SSH is not taken back`;
  return { host, result: "remark", text };
}

/** Only a remark, because the new release may differ from the running one, and a watchdog may reset the host. */
function hangsOnPanic({ host, premises }: Examined): Finding[] {
  // The check `hosts` reports a host that could not be examined.
  if (premises === null || typeof premises === "string") return [];
  const { panicSeconds } = premises;
  if (panicSeconds !== undefined && panicSeconds !== 0) return [];
  const found = panicSeconds === 0 ? "is 0" : "could not be read";
  const text = `kernel.panic ${found}, so a release that panics may hang; boot it with panic=10, or use a hardware watchdog`;
  return [{ host, result: "remark", text }];
}

export function wayBack({ config, examined }: Evidence): Finding[] {
  return examined.flatMap((each): Finding[] => {
    const { host, standing, status, images } = each;
    if (config.back && standing === "left" && !config.observed?.includes(host))
      return [
        { host, result: "fails", text: `no good slot from before ${config.version} is kept` },
      ];
    if (!isDue(each)) return [];
    if (config.back)
      return [{ host, result: "ok", text: `the slot from before ${config.version} is kept` }];
    if (config.patch !== undefined)
      return [{ host, result: "remark", text: "there is none, because install patches in place" }];
    if (config.version === "" && armedSlot(status) === undefined)
      return [{ host, result: "remark", text: "a plain reboot is not taken back" }];
    if (images === null) return [];
    return [keptSlot(each), ...hangsOnPanic(each)];
  });
}

export function policy({ config, examined, commands }: Evidence): Finding[] {
  const { soak = 0, waves, healthyFor } = config.policy;
  const hasSoak = soak > 0 || waves.length > 1 || healthyFor > 0;
  const remarks = [
    !hasSoak &&
      examined.filter(isDue).length > 1 &&
      "no waves or soak, so a release that fails late may reach every host",
    commands !== null && config.version === "" && "install is not run, because there is no --to",
  ];
  return remarks.flatMap((text) => (text === false ? [] : { result: "remark", text }));
}
