/**
 * The check of the update service. `policy.ts` has the rules, `ledger.ts` and `outcomes.ts` keep the accounts that they need,
 * `group.ts` applies them to an update group, and `reports.ts` compares them with what the hosts have really done.
 */

import { type HostState, updateGroupOf } from "../../../../host/index.js";
import { MINUTE, type Micros } from "../../../../kernel/index.js";
import type { DenialReason } from "../../../../models/update/index.js";
import { defineCheck } from "../check.js";
import { UpdateAccounts } from "./accounts.js";
import { UpdateGroup } from "./group.js";
import { isOlder } from "./policy.js";
import { HostReports } from "./reports.js";

/** How long a request may still be under way after the channel has changed. */
const UNDER_WAY: Micros = MINUTE;

/** Reasons that are not rules of the policy. */
const OTHER_REASONS: ReadonlySet<DenialReason> = new Set([
  "unknown-application",
  "unknown-group",
  "registration-failed",
  "no-package",
]);

/** Rules that Nebraska doesn't have. The host gets no error, but the reply for hosts that are up to date. */
const SILENT_REASONS: ReadonlySet<DenialReason> = new Set([
  "failed-before",
  "rollout-halted",
  "rollout-paused",
  "not-its-turn",
]);

/** The reasons for which a host has to wait for others. */
const HOLDS: ReadonlySet<DenialReason> = new Set([
  "max-updates-per-period",
  "max-concurrent",
  "max-timed-out",
]);

/**
 * Checks the update service against its policy, in both directions: what it grants must be allowed, and what it
 * refuses must be forbidden. The policy comes from the operators and the progress of updates from the hosts, not from
 * the service.
 */
export const rolloutCheck = defineCheck({
  invariants: {
    "rollout-policy-kept":
      "the update service grants an update only if its policy allows it, and applies its rules in order",
    "rollout-refusals-justified":
      "the update service refuses an update only if its policy forbids it",
    "rollout-completion-known":
      "the update service counts an update as complete when the host has checked again, and not before it is installed",
    "rollout-progress-known":
      "the update service knows of each host what the host has reported about its update",
    "rollout-right-version": "a host is offered the version of its channel, unless it is as new",
    "rollout-granted-version":
      "no host runs a release that the update service never granted it, except the first one",
    "rollout-announced":
      "a rollout starts with the first grant, and is finished when all hosts have its version",
  },
  situations: {
    "rollout-grant-refused": "the policy refused a host that wanted to update",
    "rollout-refused-concurrent": "a host was refused because others were still updating",
    "rollout-halted": "safe mode stopped a rollout",
    "rollout-finished": "all hosts had the version of a rollout",
    "rollout-granted-again":
      "a host was granted the same version again after its update had failed",
    "rollout-next-release-early": "a release was published while hosts installed the one before",
  },
  create(hosts, allFindings) {
    /** Real hosts use the service too. It counts them, and this check can't. */
    let isShared = false;
    const findings: typeof allFindings = {
      ...allFindings,
      violate(invariant, detail, on) {
        if (!isShared) allFindings.violate(invariant, detail, on);
      },
    };
    const { violate, reach } = findings;
    const nodes = new Map(hosts.map(({ config }, node) => [config.machineId, node]));
    // Hosts with the same machine ID are one host for the service.
    const known = nodes.size === hosts.length;
    const accounts = new UpdateAccounts();
    const reports = new HostReports(hosts, accounts, findings);
    const contact = (host: string) => reports.contact(host);
    const groups = new Map<string, UpdateGroup>();
    /** Hosts and releases that they were granted. */
    const grants = new Set<string>();
    /** A host that was granted an update, which the service has to record next. */
    let unrecorded: string | null = null;

    const whose = (host: string) => {
      const node = nodes.get(host);
      return node === undefined ? [] : [node];
    };

    /** Returns the group as whose member a host asks. */
    const groupOf = (host: string): UpdateGroup | undefined => {
      const state = hosts[nodes.get(host) ?? -1];
      if (state === undefined) isShared = true;
      return state === undefined ? undefined : groups.get(updateGroupOf(state));
    };

    /** Hosts of other OS families are offered every release up to that of their channel. */
    /** Releases that hosts got from a rollout or from `start`, without the service. */
    const given = new Set<string>();
    const mayRun = ({ config }: HostState, version: string): boolean => {
      if (version === config.osVersion || given.has(`${config.index} ${version}`)) return true;
      const { agent, machineId } = config;
      if (agent === undefined) return grants.has(`${machineId} ${version}`);
      return groups.get(agent.stream)?.hasOffered(version) === true;
    };

    const checkAnnounced = () => {
      for (const group of groups.values()) {
        if (group.due?.isCertain === true) {
          const detail = `the rollout was not recorded as ${group.due.rollout}`;
          violate("rollout-announced", detail, []);
        }
        group.due = null;
      }
      if (unrecorded === null) return;
      const detail = "the service did not record a grant";
      violate("rollout-progress-known", detail, whose(unrecorded));
      unrecorded = null;
    };

    const checkRefusal = (group: UpdateGroup, host: string, reason: DenialReason, at: Micros) => {
      const entry = accounts.of(host);
      if (entry !== undefined && !isOlder(entry.version, group.offered)) {
        const detail = `refused with ${entry.version}, which is as new as ${group.offered}`;
        violate("rollout-refusals-justified", detail, whose(host));
      }
      const keepsPlace = accounts.isFixed && entry?.isUpdating === true;
      if (HOLDS.has(reason) && entry !== undefined && entry.status !== "OnHold" && !keepsPlace) {
        violate("rollout-progress-known", "a host that has to wait is not on hold", whose(host));
      }
      if (reason === "max-timed-out" && group.stoppedAt === at) return;
      const expected = group.refusals(host, at, contact);
      if (expected.includes(reason)) return;
      if (expected.includes(null)) {
        violate("rollout-refusals-justified", `refused without cause: ${reason}`, whose(host));
      } else {
        violate("rollout-policy-kept", `refused by ${reason}, not by ${expected[0]}`, whose(host));
      }
    };

    return {
      on: {
        "operator.rollout"(order, { at }) {
          accounts.isFixed = order.profile === "fixed";
          const group = groups.get(order.group);
          if (group === undefined) groups.set(order.group, new UpdateGroup(order, accounts));
          else group.order(order, at);
        },
        "operator.action"({ do: action, channel, version }) {
          if (action !== "skip" || channel === undefined || version === undefined) return;
          for (const group of groups.values()) group.skip(channel, version);
        },
        "service.channel"({ channel, version }, { at }) {
          for (const group of groups.values()) {
            if (group.channel !== channel) continue;
            if (reports.isUpdating) reach("rollout-next-release-early");
            group.publish(version, at);
          }
        },
        "service.rollout"(fact, { at }) {
          const group = groups.get(fact.group);
          if (group === undefined) return;
          const { rollout, version } = fact;
          if (rollout === "started" || rollout === "finished") {
            if (group.due?.rollout !== rollout) {
              violate("rollout-announced", `the rollout was recorded as ${rollout}`, []);
            }
            group.due = null;
            group.isRollingOut = rollout === "started";
          }
          if (rollout === "finished") reach("rollout-finished");
          if (rollout === "finished" || rollout === "failed") group.started.clear();
          if (rollout === "failed") {
            group.isRollingOut = false;
            group.stoppedAt = at;
          }
          if (rollout === "halted") {
            if (!group.halts(at, contact).includes(true)) {
              violate("rollout-refusals-justified", "the rollout was halted without cause", []);
            }
            group.outcomes.halt(version);
          }
          if (rollout !== "disabled") return;
          const isDue = group.refusals("", at, contact).includes("max-timed-out");
          if (!isDue && group.stoppedAt !== at) {
            violate("rollout-refusals-justified", "the rollout was stopped without cause", []);
          }
          group.isEnabled = false;
          group.stoppedAt = at;
          reach("rollout-halted");
        },
        "service.granted"({ host, version }, { at }) {
          checkAnnounced();
          const group = groupOf(host);
          if (group === undefined) return;
          accounts.join(host, group.name, at);
          const { started } = group;
          const asker = hosts[nodes.get(host) ?? -1];
          const runs = asker?.running == null ? null : asker.slots[asker.running].version;
          const offered = group.nextFor(runs ?? accounts.of(host)?.version ?? "0.0.0");
          const broken = group.refusals(host, at, contact);
          if (!broken.includes(null)) {
            const detail = `${version} was granted in spite of ${broken[0]}`;
            violate("rollout-policy-kept", detail, whose(host));
          }
          const entry = accounts.of(host);
          if (version !== offered || group.isSkipped) {
            const has = group.isSkipped ? "does not offer it" : `had ${offered}`;
            const detail = `${version} was granted while the channel ${has}`;
            violate("rollout-right-version", detail, whose(host));
          } else if (entry !== undefined && !isOlder(entry.version, version)) {
            const detail = `${version} was granted to a host with ${entry.version}`;
            violate("rollout-right-version", detail, whose(host));
          }
          if (entry?.granted?.version === version) reach("rollout-granted-again");
          accounts.grant(host, version, at);
          grants.add(`${host} ${version}`);
          group.outcomes.begin(host, version);
          unrecorded = host;
          reports.answered(host, "update");
          if (group.isRollingOut !== true || !started.has(version)) {
            const isCertain = group.isRollingOut === false || !started.has(version);
            group.due = { rollout: "started", isCertain };
          }
          started.add(version);
          group.isRollingOut = true;
        },
        "service.instance"({ host, status, version }, { at }) {
          const group = groupOf(host);
          if (group === undefined) return;
          const before = accounts.of(host);
          const granted = before?.granted ?? null;
          if (status !== "UpdateGranted") checkAnnounced();
          else if (granted?.at !== at && !(accounts.isFixed && before?.isUpdating === true)) {
            const detail = "a grant is recorded that was not given";
            violate("rollout-progress-known", detail, whose(host));
          }
          if (status === "UpdateGranted" && host === unrecorded) unrecorded = null;
          if (known) reports.checkStatus(host, status, at);
          if (accounts.note(host, status, version, at) && granted !== null) {
            const outcome = reports.outcomeOf(host, status);
            const isGood = outcome === null ? null : outcome === "good";
            group.outcomes.end(host, granted.version, isGood);
            if (outcome === "returned" && group.remembersFailures) {
              accounts.remember(host, granted.version);
            }
          }
          // Reports alone don't move a host to another group.
          if (before === undefined || reports.isChecking(host)) accounts.join(host, group.name, at);
          if (status !== "Complete") return;
          const isFinished = accounts.isFinished(group.name, group.offered, at);
          if (isFinished === false) return;
          group.isRollingOut = isFinished === true ? false : null;
          group.due = { rollout: "finished", isCertain: isFinished === true };
        },
        "service.denied"({ host, reason }, { at }) {
          checkAnnounced();
          const group = groupOf(host);
          if (group === undefined) return;
          accounts.join(host, group.name, at);
          reach("rollout-grant-refused");
          if (reason === "max-concurrent") reach("rollout-refused-concurrent");
          if (!OTHER_REASONS.has(reason)) checkRefusal(group, host, reason, at);
          accounts.seen(host, at);
          const isSilent = SILENT_REASONS.has(reason) || accounts.isFixed;
          reports.answered(host, isSilent ? "noupdate" : "invalid");
        },
        "update.status"({ status }, { node, at }) {
          if (known) reports.entered(node, status, at);
        },
        "update.slots"({ running, slots }, { node }) {
          reports.noteSlots(node, running, slots);
        },
        "host.slot-changed"(_, { node }) {
          const slots = Object.values(hosts[node]?.slots ?? {});
          for (const { version } of slots) given.add(`${node} ${version}`);
        },
        "update.failed"({ code }, { node }) {
          if (code !== undefined) reports.failed(node, code);
        },
        "host.up"({ version }, { node }) {
          reports.booted(node, version);
          const host = hosts[node];
          if (host === undefined || mayRun(host, version)) return;
          violate("rollout-granted-version", `runs ${version} without a grant`, [node]);
        },
        "host.down"(_, { node, at }) {
          reports.wentDown(node, at);
        },
        "update.checked"({ result }, { node, at }) {
          const host = hosts[node];
          if (host === undefined || host.running === null || !known) return;
          const group = groups.get(updateGroupOf(host));
          if (group === undefined) return;
          const isRecent = at - group.offeredAt < UNDER_WAY;
          reports.checked(node, result, isRecent, at);
          if (result === "no-answer" || result === "http-error" || isRecent) return;
          const version = host.slots[host.running].version ?? "";
          const { offered } = group;
          const isOld = isOlder(version, offered) && !group.isSkipped;
          if (result === "noupdate" && isOld && !reports.isTurnedAway(node)) {
            violate("rollout-right-version", `no update from ${version} to ${offered}`, [node]);
          } else if (result === "update" && !isOld) {
            violate("rollout-right-version", `${version} was offered ${offered}`, [node]);
          }
        },
      },
      finish: checkAnnounced,
    };
  },
});
