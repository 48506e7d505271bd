/** Decides whose code a host runs. A dependency runs a known database or an image that the project does not build, and the client does not write to it. */
import { readFileSync } from "node:fs";
import { isDatabase } from "../../sim/scenario/index.js";
import type { ComposeProject } from "../compose/index.js";
import type { Command } from "../procfile/index.js";

export interface Candidate {
  readonly host: string;
  /** Hosts of one kind are the members of a cluster. If the client writes to one, it tests all. */
  readonly kind: string;
  /** Those on which it may listen. */
  readonly ports: readonly number[];
  /** False if it may listen on others too. */
  readonly knowsPorts: boolean;
}

/** The databases that speak HTTP: etcd, CockroachDB, MinIO, NATS and RabbitMQ. */
const USUAL_HTTP_PORTS: readonly (readonly [RegExp, ...number[]])[] = [
  [/etcd/, 2379],
  [/cockroach/, 8080],
  [/minio/, 9000],
  [/nats/, 8222],
  [/rabbitmq/, 15_672],
];

/** A line does not say on which port it listens, so any number in its command or its script may be one. */
export function candidateOfLine({
  host,
  file,
  args,
  environment,
}: Command & { readonly host: string }): Candidate {
  const script = /\.[cm]?[jt]s$/.test(file) ? readFileSync(file, "utf8") : "";
  const text = `${file} ${args.join(" ")} ${environment.PORT} ${script}`;
  const usual = USUAL_HTTP_PORTS.flatMap(([pattern, ...ports]) =>
    pattern.test(`${file} ${args}`) ? ports : [],
  );
  return {
    host,
    kind: file,
    ports: [...usual, ...(text.match(/\b\d{2,5}\b/g) ?? []).map(Number)],
    knowsPorts: false,
  };
}

export function candidatesOfCompose(containers: ComposeProject["containers"]): Candidate[] {
  return containers.flatMap(({ service: { host, ports }, program, isBuilt }) => {
    const image = program.container?.image ?? "";
    if (isBuilt && !isDatabase(host, image)) return [];
    return {
      host,
      kind: image,
      ports: ports.flatMap(({ published, target }) => [published, target]),
      knowsPorts: ports.length > 0,
    };
  });
}

/** @param hosts - all of the Procfile or the Compose file, except jobs */
export function dependenciesAmong(
  candidates: readonly Candidate[],
  hosts: readonly string[],
  {
    ports,
    steps = [],
    tests,
    openapi,
    write = steps[0] ?? ((tests ?? openapi) ? "GET /" : ""),
  }: {
    readonly ports: readonly number[];
    readonly steps?: readonly string[];
    readonly tests?: string;
    readonly openapi?: string;
    readonly write?: string;
  },
): string[] {
  // A client that speaks no HTTP mostly talks to the database itself.
  const speaksHttp = /^\w+ +\//.test(write);
  const tested = candidates.filter(
    (each) => each.ports.some((port) => ports.includes(port)) || (!speaksHttp && !each.knowsPorts),
  );
  const spared = hosts.filter((host) =>
    candidates.some((each) => each.host === host && tested.every(({ kind }) => kind !== each.kind)),
  );
  return spared.length < hosts.length ? spared : [];
}
