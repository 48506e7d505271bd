/** Runs the action of a probe or a hook, as pkg/probe does. */
import { isIP } from "node:net";
import { type Generator, MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import { drawFrom, type PodAction } from "../../scenario/index.js";
import { execIn } from "../native/index.js";
import { connectStream, ProgramNetwork } from "../net/index.js";
import type { Process, ProgramRun } from "../runtime/index.js";
import { Sandbox } from "./sandbox.js";
import { NO_TLS_BUT_HTTP, TlsClient } from "./tls/index.js";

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

function once(done: Done): Done {
  let isOver = false;
  return (problem) => {
    if (isOver) return;
    isOver = true;
    done(problem);
  };
}

/**
 * Call it within a turn of the kubelet. `done` is called in a later one, unless the container ends first.
 *
 * @param limit - the timeout of a probe; null for a hook
 */
export function act(target: Target, action: PodAction, limit: Micros | null, done: Done): void {
  const { kubelet, process } = target;
  const { run } = kubelet;
  const finish = once((problem) => kubelet.enter(() => done(problem)));
  if (action.kind === "sleep") kubelet.enter(() => finish(""), run.at + action.seconds * SECOND);
  else if (action.kind === "exec") {
    const argv = action.command;
    const begin = (): void =>
      execIn(process, { argv, timeoutMs: (limit ?? Infinity) / MILLISECOND }, (hasPassed, text) =>
        finish(hasPassed ? "" : text.trim() || NO_OUTPUT),
      );
    process.enter(begin, run.at + drawFrom(target.random, EXEC_DELAY));
  } else dial(target, action, limit, finish);
}

type Dial = Extract<PodAction, { kind: "tcp" | "http" }>;
type Get = Extract<PodAction, { kind: "http" }>;

/** A hook over HTTPS may need a second connection, but a probe never gets one. */
function dial(target: Target, action: Dial, limit: Micros | null, finish: Done): void {
  ask(target, action, limit, (problem) => {
    const isHook = limit === null;
    if (isHook && action.kind === "http" && problem === NO_TLS_BUT_HTTP)
      ask(target, withoutTls(action), limit, finish);
    else finish(problem);
  });
}

/** The kubelet repeats a hook in this form if its server speaks plain HTTP. See `runHTTPHandler` in lifecycle/handlers.go. */
function withoutTls({ isTls: _, headers, ...action }: Get): Get {
  const { Authorization: _secret, ...others } = headers;
  return { ...action, headers: others };
}

/** What each run has named as untested. A probe would repeat that every few seconds. */
const noted = new WeakMap<ProgramRun, Set<string>>();

/** Names a request over HTTPS that counts as a success although it has only connected. */
function noteUnread(
  { kubelet: { run, host }, process }: Target,
  { port }: Dial,
  limit: Micros | null,
  reason: string,
): void {
  const owner = process.pod instanceof Sandbox ? process.pod.workload.name : process.unit;
  const action = `a ${limit === null ? "hook" : "probe"} of ${owner} over HTTPS on port ${port}`;
  const text = `the reply to ${action}, which only connects because ${reason}`;
  const texts = noted.getOrInsert(run, new Set());
  if (!texts.has(text)) run.record(host, "kubelet.untested", { text });
  texts.add(text);
}

function requestOf({ path, port, headers: own }: Get, host: string): Buffer {
  const headers = {
    Host: `${host}:${port}`,
    "User-Agent": "kube-probe/1.34",
    Accept: "*/*",
    Connection: "close",
    ...own,
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`GET ${path} HTTP/1.1\r\n${lines.join("")}\r\n`);
}

/** A redirect counts as a success, although the kubelet would follow one to the same host. */
function problemOf(statusLine: string): string {
  const status = /^HTTP\/1\.\d (\d{3})/.exec(statusLine)?.[1];
  if (status === undefined) return "its reply is no HTTP";
  return /^[23]/.test(status) ? "" : `status ${status}`;
}

/** Makes one connection, and reports its first result. */
function ask(target: Target, action: Dial, limit: Micros | null, done: Done): void {
  const { kubelet, process } = target;
  const finish = once(done);
  const { host = process.address, port } = action;
  const place = ProgramNetwork.of(kubelet).find(kubelet, host);
  if (place === undefined) {
    finish(`no host is named ${host}`);
    return;
  }
  let head = "";
  const close = (problem: string): void => {
    tls?.close();
    stream.end.close();
    finish(problem);
  };
  const opened = (): void => {
    if (action.kind === "tcp") close("");
    else (tls ?? stream).write(requestOf(action, host));
  };
  // The connection stays open for the rest of the reply, so that the server gets no error.
  const received = (bytes: Buffer): void => {
    if (head.includes("\n")) return;
    head += bytes.toString("latin1", 0, 200);
    if (head.includes("\n")) finish(problemOf(head));
  };
  const ended = (): void => close("the connection was closed without a reply");
  const tls: TlsClient | null =
    action.kind === "http" && action.isTls
      ? new TlsClient({
          send: (bytes) => stream.write(bytes),
          opened,
          received,
          ended,
          failed: close,
          unsupported(trait) {
            noteUnread(target, action, limit, `the server ${trait}`);
            close("");
          },
        })
      : null;
  const stream = connectStream(
    kubelet,
    { ...place, port },
    {
      connected: () => (tls ? tls.begin(isIP(host) ? null : host) : opened()),
      received: (bytes) => (tls ? tls.receive(bytes) : received(bytes)),
      ended,
      failed: (error) => finish(ERRORS[error]),
    },
  );
  if (limit !== null)
    kubelet.enter(() => close(`no reply within ${limit / SECOND} s`), kubelet.run.at + limit);
}
