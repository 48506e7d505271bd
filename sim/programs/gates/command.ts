import type { NodeIndex } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import type { GateQuestion } from "../../actors/index.js";
import { LastWords } from "../../runs/index.js";
import { REFUSED } from "../../simulation/index.js";
import type { ProgramRun } from "../runtime/index.js";
import { type Outcome, untested } from "./requests.js";

/** These talk to parts of a real host that programs cannot reach here. */
const OF_REAL_HOSTS =
  /(?:^|[\s;&|(/])(systemctl|journalctl|docker|podman|kubectl|ssh|sudo|pgrep|pidof|pkill)(?=\s|$)/;

/** The shell could not find or execute a program. */
const NOT_STARTED: readonly unknown[] = [126, 127];

/** Runs a gate or a hook in a real shell, on the disk and the network of its host. */
export function runCommand(
  run: ProgramRun,
  node: NodeIndex,
  question: Extract<GateQuestion, { readonly command: string }>,
  done: (outcome: Outcome) => void,
): void {
  const { simulation } = run;
  const { command, limit } = question;
  const isHook = question.kind === "hook";
  const skip = (why: string): void =>
    done(untested(`the ${isHook ? "hook" : "gate"} \`${command}\``, why));
  const tool = OF_REAL_HOSTS.exec(command)?.[1];
  const operator =
    isHook && question.where === "local" ? simulation.scenario.workload?.host : undefined;
  const words = new LastWords();
  let lack = "";
  const onFact = (kind: string, data: Readonly<Record<string, unknown>>): void => {
    const text = textOf(data, "text");
    if (text.startsWith(REFUSED)) lack ||= text.slice(REFUSED.length);
    else words.add(text);
    if (textOf(data, "what").startsWith("the socket ")) lack ||= "a Unix socket of another process";
    if (kind !== "program.ended" || data.reason === "killed") return;
    const reason = words.last || `status ${data.code ?? data.signal}`;
    if (data.code === 0) done({ problem: "" });
    else if (NOT_STARTED.includes(data.code)) skip(`it does not start here (${reason})`);
    else if (lack !== "") skip(`it needs ${lack}`);
    else done({ problem: isHook ? reason : `the command \`${command}\` fails: ${reason}` });
  };
  const environment = isHook
    ? { ORRERY_HOST: simulation.name(node), ORRERY_VERSION: question.version }
    : {};
  const obstacle =
    tool === undefined
      ? run.shell(operator === undefined ? node : simulation.nodeNamed(operator), {
          command,
          environment,
          limit,
          onFact,
        })
      : `${tool} is not simulated`;
  if (obstacle !== null) skip(obstacle);
}
