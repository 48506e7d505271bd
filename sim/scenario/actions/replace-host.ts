import type { Member } from "../../../core/models/etcd/index.js";
import { duration, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { show } from "../yaml/document.js";
import { clusterOf, peerUrl } from "./clusters.js";
import { defineAction } from "./define.js";
import { joinAs, memberAdd, memberRemove } from "./etcd-sessions.js";

/**
 * Replaces a host: runs `member add`, writes its output to the new host's etcd unit, and boots the host. With
 * the safeguard `remove_before_add` the old member is removed first.
 *
 * The old host is terminated after the overlap even if the new member did not start, because tools that
 * replace instances do not check etcd. If the member cannot be added, the new host is not started: it would
 * create a cluster of its own.
 */
export const replaceHost = defineAction({
  kinds: ["replace-host"],
  about: "Add a new member, boot its host, terminate the old",
  keys: {
    host: text.describe("Host to terminate"),
    by: text.describe("Host that replaces it; its group has present: false"),
    overlap: duration
      .prefault("0")
      .describe("How long the old host continues to run after the new one is added"),
  },
  fields: { host: json.node, by: json.node, overlap: json.micros },
  takesAway: ["replace-host"],
  resolve(entry, { source, path, names }, { by = 0 }) {
    if (names.hosts[by]?.present === true) {
      source.report(
        [...path, "by"],
        "E_SCENARIO_VALUE",
        `${show(entry.by)}, which exists from the start`,
        "a host of a group with present: false",
        "Add a host group with present: false for the replacements.",
      );
    }
    return {};
  },
  perform({ host, by, overlap }, world, operator) {
    world.schedule(world.at + overlap, () => world.terminate(host));
    const start = (members: readonly Member[]) => joinAs(world, by, members);
    const cluster = clusterOf(world, host);
    const add = () => operator.etcd(memberAdd(peerUrl(world, by), start), cluster, "member-add");
    if (!world.scenario.safeguards.removeBeforeAdd) add();
    else operator.etcd(memberRemove(peerUrl(world, host)), cluster, "member-remove", add);
  },
});
