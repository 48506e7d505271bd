import * as z from "zod";
import type { RebootGroup } from "../../../core/operate/update-server/index.js";
import { rebootGroup } from "../../protocols/web/index.js";
import { type Call, type Json, lookUp, type Route } from "./call.js";

// A misspelt gate must not be dropped. The name and the holders are what a script has read before.
const config = rebootGroup
  .partial({ name: true, gates: true, etcd: true })
  .extend({ holders: z.unknown().optional() })
  .strict();

const GROUP = "/reboot-groups/:name";

/** The groups of FleetLock, which Nebraska doesn't have. */
export const REBOOTS: readonly Route[] = [
  [
    "get",
    "/reboot-groups",
    (call) =>
      call.page("reboot_groups", [...call.state.rebootGroups.values()], (group) =>
        groupJson(call, group),
      ),
  ],
  ["get", GROUP, one],
  ["put", GROUP, put],
  [
    "delete",
    GROUP,
    (call) => call.change({ kind: "delete-reboot-group", name: call.part("name") }),
  ],
  [
    "delete",
    `${GROUP}/holders/:instance`,
    (call) =>
      call.change({ kind: "free-slot", name: call.part("name"), host: call.part("instance") }),
  ],
];

function groupJson(call: Call, { spec, holders }: RebootGroup): Json {
  const holderJson = (id: string, at: number): Json => {
    const drain = call.state.drains?.get(id);
    const shown = drain && { node: drain.node, phase: drain.phase, detail: drain.detail };
    return { id, since_ts: call.time(at), ...(shown && { drain: shown }) };
  };
  return { ...spec, holders: [...holders].map(([id, at]) => holderJson(id, at)) };
}

function one(call: Call): Json {
  return groupJson(call, lookUp(call.state.rebootGroups, "reboot group", call.part("name")));
}

async function put(call: Call): Promise<Json> {
  const { slots, gates = [], etcd = [] } = call.body(config);
  await call.change({
    kind: "put-reboot-group",
    group: { name: call.part("name"), slots, gates, etcd },
  });
  return one(call);
}
