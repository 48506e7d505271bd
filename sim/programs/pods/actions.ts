/** Runs the action of a probe or a hook, as pkg/probe does. */
import { type Generator, MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import { drawFrom, type PodAction } from "../../scenario/index.js";
import { execIn } from "../native/index.js";
import { connectStream, ProgramNetwork } from "../net/index.js";
import type { Process } from "../runtime/index.js";

/** Until the runtime has started a command. Without it, a hook would always outrun the SIGTERM of the other containers. */
const EXEC_DELAY = { low: 25 * MILLISECOND, high: 150 * MILLISECOND } as const;

/** The problem of a command that fails without a word. */
export const NO_OUTPUT = "no output";

const ERRORS = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  ETIMEDOUT: "connection timed out",
} as const;

/** The container on which an action is run. */
export interface Target {
  readonly kubelet: Process;
  readonly process: Process;
  readonly random: Generator;
  readonly variables: Readonly<Record<string, string>>;
}

/** Gets "" after a success. */
type Done = (problem: string) => void;

/** Call it within a turn of the kubelet. `done` is called in a later one, unless the container ends first. */
export function act(target: Target, action: PodAction, limit: Micros | null, done: Done): void {
  const { kubelet, process } = target;
  const { run } = kubelet;
  let isOver = false;
  const finish: Done = (problem) => {
    if (!isOver) kubelet.enter(() => done(problem));
    isOver = true;
  };
  if (action.kind === "sleep") kubelet.enter(() => finish(""), run.at + action.seconds * SECOND);
  else if (action.kind === "exec") {
    const argv = action.command;
    const begin = (): void =>
      execIn(process, { argv, timeoutMs: (limit ?? Infinity) / MILLISECOND }, (hasPassed, text) =>
        finish(hasPassed ? "" : text.trim() || NO_OUTPUT),
      );
    process.enter(begin, run.at + drawFrom(target.random, EXEC_DELAY));
  } else ask(target, action, limit, finish);
}

/** A redirect counts as a success, although the kubelet would follow one to the same host. */
function ask(
  { kubelet, process }: Target,
  action: Extract<PodAction, { kind: "tcp" | "http" }>,
  limit: Micros | null,
  finish: Done,
): void {
  const { host = process.address, port } = action;
  const place = ProgramNetwork.of(kubelet).find(kubelet, host);
  if (place === undefined) {
    finish(`no host is named ${host}`);
    return;
  }
  let head = "";
  const close = (problem: string): void => {
    stream.end.close();
    finish(problem);
  };
  const stream = connectStream(
    kubelet,
    { ...place, port },
    {
      connected() {
        if (action.kind === "tcp") return close("");
        const headers = {
          Host: `${host}:${port}`,
          "User-Agent": "kube-probe/1.34",
          Accept: "*/*",
          Connection: "close",
          ...action.headers,
        };
        const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
        stream.write(Buffer.from(`GET ${action.path} HTTP/1.1\r\n${lines.join("")}\r\n`));
      },
      // The connection stays open for the rest of the reply, so that the server gets no error.
      received(bytes) {
        if (head.includes("\n")) return;
        head += bytes.toString("latin1", 0, 200);
        if (!head.includes("\n")) return;
        const status = /^HTTP\/1\.\d (\d{3})/.exec(head)?.[1];
        finish(
          status === undefined
            ? "its reply is no HTTP"
            : /^[23]/.test(status)
              ? ""
              : `status ${status}`,
        );
      },
      ended: () => close("the connection was closed without a reply"),
      failed: (error) => finish(ERRORS[error]),
    },
  );
  if (limit !== null)
    kubelet.enter(() => close(`no reply within ${limit / SECOND} s`), kubelet.run.at + limit);
}
