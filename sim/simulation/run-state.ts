import type { HostState } from "../../core/host/index.js";
import { createGenerator, type Generator, hashState } from "../../core/kernel/index.js";
import type { Clients } from "../actors/index.js";
import type { ImageRegistry, Services } from "../world/index.js";

/** Stored logs have the hash of these streams, so a new stream must be kept elsewhere. */
const STREAMS = ["network", "disk", "process", "order", "boot", "crash"] as const;

/** Each purpose has its own stream, so that one more draw for it changes no other. */
export type Draws = Readonly<Record<(typeof STREAMS)[number], Generator>>;

export function createDraws(seed: number): Draws {
  return Object.fromEntries(STREAMS.map((name) => [name, createGenerator(seed, name)])) as Draws;
}

interface Hashed {
  readonly hosts: readonly HostState[];
  readonly services: Services;
  readonly registry: ImageRegistry | null;
  readonly clients: Clients;
}

/** The hash in the end record of a log. State that a run doesn't use must be absent, or old logs would no longer verify. */
export function hashOfRun(run: Hashed, draws: Draws): string {
  // Stored runs have hashes without these two, which only repeat the scenario.
  const hosts = run.hosts.map((host) => {
    const { described, names, ...config } = host.config;
    return described === undefined && names === undefined ? host : { ...host, config };
  });
  return hashState({
    hosts,
    services: run.services.states(),
    ...(run.registry === null ? {} : { registry: run.registry.state() }),
    clients: run.clients.states(),
    draws,
  });
}
