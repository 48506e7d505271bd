import type { NodeIndex } from "../../../core/kernel/index.js";
import type { GateAnswer, GateQuestion } from "../../actors/index.js";
import type { Part, ProgramRun } from "../runtime/index.js";
import { runCommand } from "./command.js";
import { askPort, askUrl, type Outcome } from "./requests.js";

function ask(
  run: ProgramRun,
  node: NodeIndex,
  question: GateQuestion,
  done: (outcome: Outcome) => void,
): void {
  if (question.kind === "port") done(askPort(run.daemon(node), question.port));
  else if (question.kind === "url") askUrl(run.daemon(node), question.url, done);
  else runCommand(run, node, question, done);
}

export const gates: Part = {
  begin: (run) => ({
    fact({ kind, host, data }) {
      if (kind !== "gate.asked") return;
      // Only the simulator records this kind.
      const question = data as GateQuestion;
      ask(run, run.simulation.nodeNamed(host), question, (outcome) =>
        run.record(host, "gate.answered", { id: question.id, ...outcome } satisfies GateAnswer),
      );
    },
  }),
};
