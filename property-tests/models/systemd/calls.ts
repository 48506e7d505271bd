import { type Generator, pick } from "../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

const OTHER = "other.service";
const SERVICE = ["[Service]", "ExecStart=/bin/app"];

/** Operators enable and mask a unit. A boot starts it if it is enabled and not masked, and forgets --runtime (systemctl(1)). */
export function enableAndReboot(g: Generator): void {
  const install = ["[Install]", "WantedBy=multi-user.target"];
  const stage = new Stage({
    [APP]: [...SERVICE, ...install, `Also=${OTHER}`],
    [OTHER]: [...SERVICE, ...install],
  });
  let isEnabled = false;
  /** The values of --runtime with which it is masked. */
  const masks = new Set<boolean>();
  const history: string[] = [];
  for (let i = 0; i < 8; i++) {
    const call = pick(g, ["enable", "enable", "disable", "mask", "unmask", "boot"] as const);
    const runtime = toss(g);
    history.push(runtime && call !== "boot" ? `${call} --runtime` : call);
    const when = `after ${history.join(", ")}`;
    if (call === "boot") {
      stage.boot();
      masks.delete(true);
      stage.expect(APP, isEnabled && masks.size === 0 ? "running" : "dead", when);
      stage.expect(OTHER, isEnabled ? "running" : "dead", when);
      continue;
    }
    const isAccepted = stage.accepts({ call, unit: APP, runtime });
    if (isAccepted === (call === "enable" && masks.size > 0)) {
      stage.fail(`systemctl ${isAccepted ? "succeeds" : "fails"} ${when}`);
    }
    if (call === "mask") masks.add(runtime);
    else if (call === "unmask") masks.delete(runtime);
    else if (!runtime && masks.size === 0) isEnabled = call === "enable";
  }
  stage.call({ call: "daemon-reload" });
  if (stage.accepts({ call: "start", unit: APP, mode: "replace" }) === (masks.size === 0)) return;
  stage.fail(`a start overlooks what is masked after ${history.join(", ")}`);
}
