import { type Generator, nextBelow, pick, SECOND } from "../../../core/kernel/index.js";
import { APP, Stage, toss } from "./stage.js";

const PATH = "app.path";
const SOCKET = "app.socket";
const FILE = "/srv/in/job.txt";

const SERVICE = ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "ExecStart=/bin/app"];

/** Settings that hold as long as `FILE` exists. */
const LASTING = [`PathExists=${FILE}`, "PathExistsGlob=/srv/in/*.txt", "DirectoryNotEmpty=/srv/in"];

/** A path unit starts its service whenever a file is there, or whenever it changes (systemd.path(5)). */
export function activateByPath(g: Generator): void {
  const setting = pick(g, [...LASTING, `PathChanged=${FILE}`, `PathModified=${FILE}`]);
  const isLasting = LASTING.includes(setting);
  const stage = new Stage({ [APP]: SERVICE, [PATH]: ["[Path]", setting] });
  let exists = toss(g);
  if (exists) stage.write(FILE, "0");
  stage.ask("start", PATH);
  let isDue = exists && isLasting;
  for (let round = 1; round <= 5; round++) {
    if (!isDue) {
      stage.write("/srv/other", String(round));
      stage.expectNoStart("for another file");
      stage.expect(PATH, "waiting", "without a reason to start its service");
      stage.write(FILE, String(round));
      exists = true;
    }
    const { pid } = stage.started("app");
    stage.expect(PATH, "running", "while its service runs");
    stage.wait(SECOND);
    if (isLasting && toss(g)) {
      stage.write(FILE, null);
      exists = false;
    }
    stage.exit(pid, nextBelow(g, 2));
    isDue = exists && isLasting;
  }
}

/** Traffic starts the service of a socket, and again if that has left it unread, up to a limit (systemd.socket(5)). */
export function activateBySocket(g: Generator): void {
  const burst = 2 + nextBelow(g, 3);
  const stage = new Stage({
    [APP]: SERVICE,
    [SOCKET]: ["[Socket]", "ListenStream=80", `TriggerLimitBurst=${burst}`],
  });
  stage.ask("start", SOCKET);
  let isUnread = false;
  for (let round = 0; ; round++) {
    if (!isUnread) {
      stage.expectNoStart("without traffic");
      stage.expect(SOCKET, "listening", "without traffic");
      stage.tell({ kind: "socket-traffic", unit: SOCKET });
    }
    if (round === burst) break;
    const { pid } = stage.started("app");
    stage.expect(SOCKET, "running", "while its service runs");
    isUnread = toss(g);
    if (!isUnread) stage.tell({ kind: "socket-drained", service: APP });
    stage.exit(pid, nextBelow(g, 2));
  }
  stage.expectResult(SOCKET, "trigger-limit-hit", `after ${burst} activations`);
  stage.expectNoStart("beyond the limit");
}

/** Conditions with their value, if /srv/in has an empty and a full file. Without the files, none holds. */
const CONDITIONS = [
  ["PathExists", "/srv/in/empty", true],
  ["PathExists", "/srv/out", false],
  ["PathExistsGlob", "/srv/in/f*", true],
  ["PathExistsGlob", "/srv/in/*.txt", false],
  ["PathIsDirectory", "/srv/in", true],
  ["PathIsDirectory", "/srv/in/full", false],
  ["DirectoryNotEmpty", "/srv/in", true],
  ["DirectoryNotEmpty", "/srv/out", false],
  ["FileNotEmpty", "/srv/in/full", true],
  ["FileNotEmpty", "/srv/in/empty", false],
] as const;

/** A unit starts if all plain conditions hold, and one of those with a bar. Only assertions fail the job (systemd.unit(5)). */
export function startOnConditions(g: Generator): void {
  const kind = pick(g, ["Condition", "Assert"]);
  const drawn = Array.from({ length: 2 + nextBelow(g, 2) }, () => {
    const [key, path, value] = pick(g, CONDITIONS);
    const [hasBar, isNegated] = [toss(g) || toss(g), toss(g)];
    const line = `${kind}${key}=${hasBar ? "|" : ""}${isNegated ? "!" : ""}${path}`;
    return { line, hasBar, value, isNegated };
  });
  const stage = new Stage({ [APP]: ["[Unit]", ...drawn.map(({ line }) => line), ...SERVICE] });
  // The second start finds other files, and a unit that has failed if it ran.
  for (const hasFiles of toss(g) ? [true, false] : [false, true]) {
    stage.write("/srv/in/empty", hasFiles ? "" : null);
    stage.write("/srv/in/full", hasFiles ? "text" : null);
    stage.ask("start");
    const holds = ({ value, isNegated }: (typeof drawn)[number]) =>
      (hasFiles && value) !== isNegated;
    const barred = drawn.filter(({ hasBar }) => hasBar);
    const starts =
      drawn.every((each) => each.hasBar || holds(each)) &&
      (barred.length === 0 || barred.some(holds));
    stage.expectJob(APP, starts || kind === "Condition" ? "done" : "assert", "after a start");
    if (starts) stage.exit(stage.started("app").pid, 1);
    else stage.expectNoStart("after a start");
  }
}
