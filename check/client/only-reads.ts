/** A client without writes only asks whether requests succeed, because a stateless service has nothing to read back. */
import { SECOND } from "../../core/kernel/index.js";
import type { AuditResult } from "../../sim/runs/index.js";
import type { Client } from "./client.js";
import type { Exchange } from "./exchange.js";
import { refusesInJson } from "./forms.js";
import type { Lives } from "./lives.js";
import { problemOfPorts } from "./ports.js";
import { isDenial, isForeign, isHttpInsteadOfRedis, splitRequest } from "./protocols.js";
import { needsHelp, PATIENCE, settle, unfit } from "./unfit.js";

/** Redis serves a key that it lacks, but a 404 is a failure. */
export function isServed(read: Exchange): boolean {
  if (read.outcome === "missing") return splitRequest(read.request) === null;
  return read.outcome === "ok" && !refusesInJson(read);
}

/** The first run of such a client. Each server must serve the request, or the rollout would get the blame for it. */
export async function firstReads(client: Client, lives: Lives): Promise<AuditResult> {
  const deadline = client.startTime + PATIENCE;
  await settle(client, lives);
  for (; ; await client.sleep(SECOND)) {
    const reads = await Promise.all(
      client.servers.map((server) => client.requests.ask(server, client.workload.read)),
    );
    const problem = lives.problem ?? problemOfPorts(client, reads) ?? problemOfReads(reads);
    if (problem === null) {
      const serving = [...new Set(client.servers.map(({ host }) => host))];
      return { outcome: "ready", serving, readyAt: client.now, onlyReads: true };
    }
    if (client.now < deadline && !needsHelp(client, lives)) continue;
    const hasReplied = reads.some(({ outcome }) => outcome !== "closed" && outcome !== "silent");
    const evidence = reads.map((read) => client.describe(read));
    return unfit(lives, `Even without faults, ${problem}.`, evidence, hasReplied);
  }
}

function problemOfReads(reads: readonly Exchange[]): string | null {
  const failure = reads.find((read) => !isServed(read));
  if (failure === undefined) return null;
  const { host, port } = failure.server;
  return `the request fails at ${host}:${port}; ${adviceOn(failure)}`;
}

function adviceOn(failure: Exchange): string {
  if (isForeign(failure)) return "choose a port with plain HTTP/1";
  if (isHttpInsteadOfRedis(failure)) return "give it a path, as in 'GET /'";
  return isDenial(failure) ? "log in with --setup or --header" : "check the request and the ports";
}
