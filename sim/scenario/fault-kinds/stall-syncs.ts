import { SECOND } from "../../../core/kernel/index.js";
import { fieldsOf } from "../../../core/view/index.js";
import { defineFault } from "./define.js";
import { option } from "./parameters.js";
import { HOST } from "./targets.js";

/**
 * A disk that hangs while its program goes on. The runtime of programs holds the syncs back and records `program.stalled`.
 * A power loss at the end takes whatever the program has confirmed without waiting for them.
 */
export const stallSyncs = defineFault({
  kind: "stall-syncs",
  about: "A program's asynchronous syncs wait until the fault ends",
  on: HOST,
  parameters: {
    crash: option("crash", "Whether the host then loses power for a second, if a sync waits"),
  },
  extra: "syncs",
  downUntil: ({ host, crash }, { hosts }, end) =>
    crash ? end + SECOND + (hosts[host]?.boot.high ?? 0) : null,
  isEffect: ({ id }, { kind, fields }) => kind === "program.stalled" && fields.fault === id,
  begin({ id, host, crash }, world) {
    let hasStalled = false;
    const stopListening = world.listen((_host, kind, data) => {
      hasStalled ||= kind === "program.stalled" && fieldsOf(data).fault === id;
    });
    return () => {
      stopListening();
      if (!crash || !hasStalled) return;
      world.beginOutage(host, undefined, false);
      world.schedule(world.at + SECOND, () => world.endOutage(host));
    };
  },
});
