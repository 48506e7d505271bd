import http from "node:http";
import { connect } from "node:net";
import type { GateAnswer } from "../../actors/index.js";
import { OWN_PORTS } from "../../scenario/index.js";
import { LOOPBACK, ProgramNetwork } from "../net/index.js";
import type { Process } from "../runtime/index.js";

export type Outcome = Omit<GateAnswer, "id">;

/** As `curl -m 10` on a real host. */
const URL_LIMIT_MS = 10_000;

export const untested = (what: string, why: string): Outcome => ({
  problem: "",
  untested: `${what}, because ${why}`,
});

export function askPort(asker: Process, port: number): Outcome {
  const network = ProgramNetwork.of(asker);
  const { host, node } = asker;
  const wanted =
    port === OWN_PORTS ? network.servicePortsOf(host) : [network.counterpartOf(host, port) ?? port];
  const closed = wanted.find(
    (each) => network.listenerAt({ node, ip: LOOPBACK, port: each }) === null,
  );
  return { problem: closed === undefined ? "" : `nothing listens on port ${closed}` };
}

/** As with `curl -f`, each status below 400 passes. */
export function askUrl(asker: Process, text: string, done: (outcome: Outcome) => void): void {
  const url = new URL(text);
  // Its user and query may be secrets.
  const name = url.origin + url.pathname;
  const port = Number(url.port || 80);
  const target = ProgramNetwork.of(asker).find(asker, url.hostname);
  const answer = (reason: string): void => done({ problem: reason && `${name} fails: ${reason}` });
  if (url.protocol !== "http:" || target === undefined) {
    done(
      untested(
        `the gate ${name}`,
        target === undefined ? "that host is not simulated" : "it needs TLS",
      ),
    );
    return;
  }
  // In a Procfile, localhost would lead on to another line, whose health says nothing about this host.
  const { problem } = target.ip === LOOPBACK ? askPort(asker, port) : { problem: "" };
  if (problem === "") asker.enter(() => void request(url, port).then(answer));
  else answer(problem);
}

/** Resolves with what is wrong, or "". */
function request(url: URL, port: number): Promise<string> {
  const socket = connect(port, url.hostname);
  let timer: NodeJS.Timeout | undefined;
  return new Promise<string>((done) => {
    timer = setTimeout(() => done("no reply in time"), URL_LIMIT_MS);
    http
      .get(url, { createConnection: () => socket }, (reply) => {
        const status = reply.statusCode ?? 0;
        reply.resume().on("end", () => done(status < 400 ? "" : `status ${status}`));
      })
      .on("error", ({ code, message }: NodeJS.ErrnoException) => done(code ?? message));
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
