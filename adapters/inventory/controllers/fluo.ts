import { SECOND } from "../../../core/kernel/index.js";
import { CONTROLLERS, windowOfLength } from "../../../core/models/drain-controller/index.js";
import { KUBECTL_DRAIN } from "../../../core/models/kubernetes/index.js";
import { parseWindow, UTC_TABLE } from "../../../core/models/update/index.js";
import { Flags } from "./flags.js";
import { type FoundController, type NodeNotes, type Program, sourceOf } from "./found.js";
import { readCount, readSwitch } from "./values.js";

const NOTE = "flatcar-linux-update.v1.flatcar-linux.net/";
const SWITCHES = /^(force-drain|logtostderr|alsologtostderr|version)$/;

/** Reads the Flatcar Linux Update Operator. Without its agent, the drain has the defaults. */
export function readFluo(
  operator: Program,
  agent: Program | undefined,
  nodes: readonly NodeNotes[],
): FoundController {
  const own = new Flags(operator.container, "UPDATE_OPERATOR_", SWITCHES);
  const ofAgent = agent && new Flags(agent.container, "UPDATE_AGENT_", SWITCHES);
  const preset = CONTROLLERS.fluo;
  const [start, length] = [own.get("reboot-window-start"), own.get("reboot-window-length")];
  const parsed = start && length && parseWindow(start.text, length.text);
  if (parsed?.ok === false) start?.field.refuse("a window such as Mon 14:00 for 1h", "Correct it.");
  const marked = (note: string): string[] =>
    nodes.filter(({ marks }) => marks.get(NOTE + note) === "true").map(({ name }) => name);
  const hooks = ["before-reboot-annotations", "after-reboot-annotations"]
    .filter((flag) => own.get(flag) !== undefined)
    .map((flag) => `it waits for the hooks of --${flag}, which have no timeout`);
  const seconds = readCount(ofAgent?.get("grace-period"));
  return {
    source: sourceOf(operator.object, "Deployment"),
    settings: {
      ...preset,
      window: parsed?.ok ? windowOfLength(parsed.window, UTC_TABLE) : null,
      paused: marked("reboot-paused"),
      holders: marked("reboot-ok"),
      drain: {
        ...(preset.drain ?? KUBECTL_DRAIN),
        force: readSwitch(ofAgent?.get("force-drain")) ?? false,
      },
      drainTimeout: seconds ? seconds * SECOND : preset.drainTimeout,
    },
    timeZones: { "": new Flags(operator.container, "", SWITCHES).get("tz")?.text ?? "UTC" },
    doubts: [...own.doubts, ...(ofAgent?.doubts ?? []), ...hooks],
  };
}
