import { randomInt } from "node:crypto";
import { Command } from "commander";
import {
  LiveWorld,
  Recorder,
  type RecordSink,
  Rederiver,
  realClock,
} from "../../../adapters/live/index.js";
import { DiscoveryServer, LocalRegistry } from "../../../adapters/protocols/discovery/index.js";
import { reportError, surviveErrors } from "../../../adapters/terminal/index.js";
import type { Machine, TimerFired } from "../../../core/kernel/index.js";
import {
  discoveryRegistry,
  type RegistryConfig,
  type RegistryEffect,
  type RegistryFact,
  type RegistryState,
  type RegistryStimulus,
} from "../../../core/models/discovery/index.js";
import { counted, printable } from "../../../core/view/index.js";
import { guarded, readCountFlag, refuse } from "../../flags/live.js";
import { openRecording, type Recording } from "../../flags/recording.js";
import { append } from "../../flags/repeated.js";
import { declareOutputs } from "../../output/index.js";

interface DiscoveryFlags {
  readonly port: string;
  readonly url?: string;
  readonly size?: string;
  readonly out?: string;
  readonly cors: readonly string[];
  readonly hostWhitelist: readonly string[];
}

const PROGRAM = "orrery discovery";

/** `orrery discovery`: runs a discovery service for real etcd members. */
export function discoveryCommand(): Command {
  return declareOutputs(new Command("discovery"), { out: "recording" })
    .description("run a discovery service for etcd members on loopback")
    .option("-p, --port <port>", "port on 127.0.0.1 (0: any free port)", "8087")
    .option("--url <url>", "base URL of new tokens (default: the address of this service)")
    .option("--size <n>", "create a token for a cluster of this size and print its URL")
    .option("-o, --out <file>", "write the log to this file, or resume the log of an earlier start")
    .option(
      "--cors <origin>",
      "let web pages of this origin use the service ('*': any)",
      append,
      [],
    )
    .option("--host-whitelist <name>", "accept requests to this host name as well", append, [])
    .addHelpText(
      "after",
      `
Implements the protocol of discovery.etcd.io. GET /new?size=N creates a token. Members started with
the token's URL find each other. Once the cluster is full, further members get an error.
Tokens are kept in memory. With --out they are also logged, and the next start restores them. Stop the
service with ^C.

Examples:
  orrery discovery --size 3
  etcd --name a --discovery http://127.0.0.1:8087/TOKEN --initial-advertise-peer-urls http://…
  orrery discovery --out tokens.orlog; orrery verify tokens.orlog

Exit codes: 0 stopped; 2 bad flag, port in use, or the log cannot be written.`,
    )
    .action((flags: DiscoveryFlags) => guarded(() => discovery(flags)));
}

const NO_LOG: RecordSink = { write() {}, flush() {}, close() {} };

async function discovery(flags: DiscoveryFlags): Promise<number> {
  const port = readCountFlag("--port", flags.port, 0, 65_535);
  const size = flags.size === undefined ? null : readCountFlag("--size", flags.size, 1, 1_000);
  const host = flags.url?.replace(/\/+$/, "");
  if (host !== undefined && !(/^https?:\/\/[^/?#\s]+$/.test(host) && URL.canParse(host))) {
    const advice = "Omit it to use the address of this service";
    refuse("E_FLAG", "--url", JSON.stringify(host), "a URL without a path", advice);
  }
  const past = new Rederiver();
  const recording = open(flags.out, past);
  const recorder = new Recorder(recording.sink, recording.seq, recording.at);
  const clock = realClock(recording.at);
  return new Promise((resolve, reject) => {
    let live: RegistryState | null = null;
    const registry = new LocalRegistry(
      (stimulus) => running?.deliver(stimulus, null),
      () => live?.store.index ?? 0,
      recording.seq + 1,
    );
    const hosts = [...flags.hostWhitelist, ...(host === undefined ? [] : [new URL(host).hostname])];
    const http = { access: { origins: flags.cors, hosts }, onError: reportError };
    const server = new DiscoveryServer(registry, { port, orAny: false }, false, http);
    const end = (code: number): void => {
      world.stop();
      for (const signal of SIGNALS) process.off(signal, stop);
      server.close().then(() => resolve(code), reject);
    };
    const stop = (): void => {
      recorder.end();
      end(0);
    };
    const world = new LiveWorld(recorder, clock, (error) => {
      console.error(printable(error instanceof Error ? error.message : String(error)));
      end(2);
    });
    let running: ReturnType<typeof startMachine> | null = null;
    const machine: ServedRegistry = {
      name: discoveryRegistry.name,
      create: (config) => {
        live = discoveryRegistry.create(config);
        return live;
      },
      step(state, stimulus, now, out) {
        if (stimulus.kind !== "timer") discoveryRegistry.step(state, stimulus, now, out);
      },
    };
    const startMachine = () => {
      const perform = (effect: RegistryEffect): void => registry.perform(effect);
      const known = past.state("", discoveryRegistry.name);
      if (!isRegistryState(known)) {
        world.started(PROGRAM, new Date());
        const config = { host: host ?? `http://${server.address}`, seed: randomInt(2 ** 47) };
        return world.run("", machine, config, perform, tell);
      }
      live = known;
      const { untold } = past;
      for (const outcome of untold?.outcomes ?? []) {
        recorder.write(outcome, "", untold?.cause.seq ?? null);
      }
      return world.resume("", machine, known, perform, tell);
    };
    server.open().then(
      () => {
        for (const signal of SIGNALS) process.on(signal, stop);
        surviveErrors();
        running = startMachine();
        // The clients that waited when the earlier process ended are gone.
        for (const id of live?.store.watchers.keys.keys() ?? []) {
          running.deliver({ kind: "registry-hangup", id }, null);
        }
        console.log(`discovery service on http://${server.address} (/new?size=N creates a token)`);
        if (size === null) return;
        registry.ask({ op: "new", size: String(size) }, (reply) => {
          if (reply.ok && "token" in reply) console.log(reply.token);
        });
      },
      (error: Error) => {
        console.error(`${error.message}; choose another --port, or --port 0`);
        resolve(2);
      },
    );
  });
}

/** The registry machine as `LiveWorld` runs it: it could receive timers, but never sets one. */
type ServedRegistry = Machine<
  RegistryConfig,
  RegistryState,
  RegistryStimulus | TimerFired,
  RegistryFact,
  RegistryEffect
>;

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

function open(path: string | undefined, past: Rederiver): Recording {
  if (path === undefined) return { sink: NO_LOG, seq: 0, at: 0 };
  const origin = { program: PROGRAM, started: new Date().toISOString() };
  return openRecording(path, origin, (record) => {
    const divergence = past.push(record);
    if (divergence === null) return;
    const expected = `the records that this version produces (at seq ${divergence.seq}: ${divergence.derived})`;
    refuse(
      "E_LOG_WRITE",
      "--out",
      `a log by another version of Orrery, ${path}`,
      expected,
      "Write elsewhere",
    );
  });
}

/** Checks the state that a log led to. The rederiver computed it with the machine itself. */
function isRegistryState(state: unknown): state is RegistryState {
  return typeof state === "object" && state !== null && "store" in state && "generator" in state;
}

function tell(fact: RegistryFact): void {
  switch (fact.kind) {
    case "discovery.token-created":
      console.error(`token ${fact.token} for ${counted(fact.size, "member")}`);
      return;
    case "discovery.member-registered":
    case "discovery.member-removed": {
      const what = fact.kind === "discovery.member-registered" ? "registered" : "removed";
      console.error(printable(`token ${fact.token}: member ${fact.member} ${what}`));
    }
  }
}
