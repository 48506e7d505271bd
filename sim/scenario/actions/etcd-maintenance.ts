import * as z from "zod";
import { etcdUnitOf } from "../../../core/host/index.js";
import { viewUnit } from "../../../core/models/systemd/index.js";
import { hosts, via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";
import { compactSession, disarmSession, downgradeSession } from "./etcd-sessions.js";

export const etcdMaintenance = defineAction({
  kinds: ["etcd-compact", "etcd-disarm"],
  about: "etcdctl compact up to the present revision, or etcdctl alarm disarm",
  keys: { via },
  fields: { via: json.via },
  perform(action, _, operator) {
    const session = action.kind === "etcd-compact" ? compactSession() : disarmSession();
    operator.etcd(session, action.via, action.kind);
  },
});

const VERSIONS = 'a version of etcd from 3.1 on, in quotes: "3.6" or "3.5.16"';

const version = z.string(VERSIONS).regex(/^3\.[1-9]\d?(\.\d{1,3})?$/, VERSIONS);

export const etcdVersion = defineAction({
  kinds: ["etcd-version"],
  about: "Install another release of etcd, and restart it unless it is stopped",
  keys: { hosts, version: version.describe("Release of etcd") },
  fields: { hosts: json.nodes, version: json.text },
  takesAway: ["etcd-version"],
  perform(action, world) {
    const change = {
      do: "install",
      version: action.version.replace(/^\d+\.\d+$/, "$&.0"),
    } as const;
    for (const node of action.hosts) {
      const host = world.hosts[node];
      if (host === undefined) continue;
      world.deliver(node, { kind: "etcd-change", change }, -1);
      const unit = etcdUnitOf(host);
      // A unit that an older release has made fail is started too.
      const verb = viewUnit(host.systemd, unit)?.activeState === "failed" ? "start" : "try-restart";
      world.deliver(node, { kind: "systemctl", verb, unit, isStep: true }, -1);
    }
  },
});

export const etcdDowngrade = defineAction({
  kinds: ["etcd-downgrade"],
  about: "etcdctl downgrade enable: let members run the minor release before the cluster's",
  keys: { version: version.describe("Release to go back to"), via },
  fields: { version: json.text, via: json.via },
  perform: (action, _, operator) =>
    operator.etcd(downgradeSession(action.version), action.via, action.kind),
});
