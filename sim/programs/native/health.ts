/** A container's health check, by the rules of HEALTHCHECK in the Dockerfile reference. */
import { type Healthcheck, healthcheckOf } from "../../images/index.js";
import { secretsOf } from "../../scenario/index.js";
import type { ContainerRoot } from "../files/index.js";
import { O, S, SIG } from "./abi/index.js";
import { execInContainer, StartFailure } from "./container.js";
import { Description, guarded, install, type Line } from "./kernel/index.js";
import { DEFAULT_VARIABLES } from "./start.js";
import { Device } from "./vfs/index.js";

const NS_PER_MS = 1e6;
const KEPT_MAX = 4_096;
const QUOTED_MAX = 200;

/** What a probe prints is not part of the container's output. */
class ProbeOutput extends Description {
  override mode = S.IFIFO | 0o600;
  override flags: number = O.WRONLY;
  text = "";

  override write(bytes: Buffer): number {
    if (this.text.length < KEPT_MAX) this.text += bytes.toString();
    return bytes.length;
  }
}

/** Runs a command beside the container's own processes, as `docker exec` and a kubelet do. */
export function probe(
  line: Line,
  root: ContainerRoot,
  check: Pick<Healthcheck, "argv" | "timeoutMs">,
  done: (hasPassed: boolean, text: string) => void,
): void {
  const output = new ProbeOutput();
  const thread = line.addTask((status) => done(status === 0, output.text));
  const abort = (why: string): void => {
    output.text = why;
    line.endTask(thread.task, SIG.SIGKILL);
  };
  for (const stream of [new Device(), output, output]) install(thread, stream);
  line.at(
    line.now + check.timeoutMs * NS_PER_MS,
    () => thread.task.status === null,
    () => abort("the test timed out"),
  );
  try {
    if (
      typeof guarded(() => execInContainer(thread, root, check.argv, DEFAULT_VARIABLES)) ===
      "number"
    )
      abort("the test cannot be executed");
  } catch (error) {
    if (!(error instanceof StartFailure)) throw error;
    abort(error.message);
  }
}

/** Probes a container that has just started until it ends, and records each change as `program.health`. */
export function watchHealth(line: Line): void {
  const { container: root, owner } = line;
  const check = root && healthcheckOf(root.spec.healthcheck, root.image.settings);
  if (root === null || check === null) return;
  const { mask } = secretsOf(owner.run.simulation.scenario);
  const graceEnd = line.now + check.startPeriodMs * NS_PER_MS;
  let [status, failures] = ["", 0];
  const isInGrace = (): boolean => status === "starting" && line.now < graceEnd;
  const report = (next: string, output = ""): void => {
    // Masked first, because a part of a secret would not be recognised.
    const text = mask(output).trim().replace(/\s+/g, " ").slice(0, QUOTED_MAX);
    if (next !== status) owner.note("program.health", { status: next, ...(text && { text }) });
    status = next;
  };
  const test = (): void => {
    const counts = !isInGrace();
    probe(line, root, check, (hasPassed, output) => {
      failures = hasPassed ? 0 : failures + Number(counts);
      if (hasPassed) report("healthy");
      else if (failures >= check.retries) report("unhealthy", output);
      wait();
    });
  };
  const wait = (): void =>
    line.at(
      line.now + (isInGrace() ? check.startIntervalMs : check.intervalMs) * NS_PER_MS,
      () => true,
      test,
    );
  report("starting");
  wait();
}
