import { outside } from "../../../../sim/programs/runtime/index.js";
import {
  type ContainerSpec,
  dependenciesOf,
  readVerbatim,
  secretsOf,
} from "../../../../sim/scenario/index.js";
import type { Client, Server } from "../../../client/index.js";
import type { Account, Kind } from "./kind.js";
import { Link } from "./link.js";
import { mysql } from "./mysql.js";
import { postgres } from "./postgres.js";
import { redis } from "./redis.js";
import { openSqlite } from "./sqlite.js";
import { Refusal, type Snapshot, type Store, StoreError } from "./store.js";

const KINDS: readonly Kind[] = [mysql, postgres, redis];
/** MariaDB and SQLite fire their triggers in a rewind too, and a further one undoes that. */
const REWINDS_MAX = 4;

/** The official images read `POSTGRES_PASSWORD` and its like from the file that such a variable names. */
const OF_FILE = /^((?:POSTGRES|MYSQL|MARIADB|REDIS)\w*_(?:USER|PASSWORD))_FILE$/;

/** The variables that a container's entrypoint takes from its secrets and mounted files. */
export function variablesOfFiles({
  environment = {},
  files = [],
  volumes = [],
}: Pick<ContainerSpec, "environment" | "files" | "volumes">): Record<string, string> {
  const textAt = (path: string): string | undefined => {
    const given = files.find(({ target }) => target === path);
    if (given !== undefined) return given.content;
    const mount = volumes.findLast(({ target }) => `${path}/`.startsWith(`${target}/`));
    if (mount?.type !== "bind") return undefined;
    const real = mount.source + path.slice(mount.target.length);
    const read = outside(() => readVerbatim(real, "a secret"));
    return read.ok ? read.value : undefined;
  };
  const pairs = Object.entries(environment).flatMap(([key, path]) => {
    const name = OF_FILE.exec(key)?.[1];
    const text = name === undefined ? undefined : textAt(`${path}`);
    // As the shell's `$(< file)` does.
    return text === undefined ? [] : [[name, text.replace(/\n+$/, "")]];
  });
  return Object.fromEntries(pairs);
}

/** The variables of all programs and containers, with their secrets. */
function variablesOf({ process: { run } }: Client): [name: string, value: string][] {
  const { scenario } = run.simulation;
  const { reveal } = secretsOf(scenario);
  const sets = [
    ...(scenario.programs ?? []).map(({ container }) => container?.environment ?? {}),
    ...(scenario.programs ?? []).map(({ container }) => variablesOfFiles(container ?? {})),
    ...[...run.processes].map(({ env }) => env),
  ];
  return sets.flatMap(Object.entries).map(([name, value]) => [name, reveal(`${value}`)]);
}

function accountsFor(kind: Kind, variables: ReturnType<typeof variablesOf>): Account[] {
  const valuesOf = (pattern: RegExp): string[] => [
    ...new Set(variables.flatMap(([name, value]) => (pattern.test(name) ? value : []))),
  ];
  const ofUrls = valuesOf(/./).flatMap((value) => {
    const [, scheme = "", user = "", password = ""] =
      /^([\w+]+):\/\/([^:@/]*):(.*)@/.exec(value) ?? [];
    return kind.schemes.test(scheme) ? { user: decoded(user), password: decoded(password) } : [];
  });
  return [...kind.accounts(valuesOf), ...ofUrls];
}

const decoded = (text: string): string =>
  text.replace(/(?:%[\da-f]{2})+/gi, (bytes) =>
    Buffer.from(bytes.replaceAll("%", ""), "hex").toString(),
  );

/** All databases of a run. */
export class Stores {
  /** The hosts whose databases are rewound, and those of their replicas. */
  readonly hosts = new Set<string>();
  /** By host, why its database could not be opened. */
  readonly refusals = new Map<string, string>();
  /** The hosts that have Redis. */
  readonly caches = new Set<string>();
  /** Whether a database is a file of a server, so that its statements are not seen. */
  hasFiles = false;
  readonly #all: Store[] = [];

  constructor(private readonly client: Client) {}

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  /** Tries each port that does not speak HTTP. @param servers - those that do */
  async open(servers: readonly Server[]): Promise<void> {
    const { client } = this;
    const { scenario } = client.process.run.simulation;
    const own = new Set(servers.map(({ host }) => host));
    for (const server of client.network.openedPorts) {
      if (own.has(server.host) || this.hosts.has(server.host)) continue;
      const usual = KINDS.filter(({ port }) => port === server.port);
      // One of the user's own workers might die of a greeting that it does not know.
      const others = dependenciesOf(scenario).includes(server.host) ? KINDS : [];
      for (const kind of usual.length > 0 ? usual : others)
        if (await this.#open(kind, server)) break;
    }
    const { folders: [folder = "."] = [], services } = scenario.procfile ?? {};
    if (services !== undefined || this.hosts.size > this.caches.size) return;
    for (const host of own) {
      const files = await openSqlite(client, host, folder);
      this.#all.push(...files);
      this.hasFiles ||= files.length > 0;
    }
  }

  /** Returns whether the server is of this kind. */
  async #open(kind: Kind, server: Server): Promise<boolean> {
    const { host } = server;
    for (const account of accountsFor(kind, variablesOf(this.client))) {
      const links: Link[] = [];
      const dial = (): Link => links[links.push(new Link(server)) - 1] as Link;
      try {
        this.#all.push(...(await kind.open(dial, account, host)));
        this.hosts.add(host);
        this.refusals.delete(host);
        if (kind === redis) this.caches.add(host);
        return true;
      } catch (error) {
        for (const link of links) link.close();
        if (!(error instanceof StoreError)) throw error;
        if (!(error instanceof Refusal)) return false;
        // The first account is the likeliest.
        if (!this.refusals.has(host)) this.refusals.set(host, error.message);
      }
    }
    return false;
  }

  /** See `Store.survey`. */
  async survey(): Promise<string> {
    let schema = "";
    for (const store of this.#all) schema += await store.survey();
    return schema;
  }

  async read(): Promise<Snapshot> {
    const parts: Snapshot[] = [];
    for (const store of this.#all) parts.push(await store.read());
    return {
      tables: new Map(parts.flatMap(({ tables }) => [...tables])),
      counters: new Map(parts.flatMap(({ counters }) => [...counters])),
    };
  }

  /** Returns false if the last round still had something to do, so that some rows may differ. */
  async rewind(to: Snapshot): Promise<boolean> {
    let isSettled = true;
    for (const store of this.#all) {
      let left = REWINDS_MAX;
      while (left > 0 && (await store.rewind(await store.read(), to))) left--;
      isSettled &&= left > 0;
    }
    return isSettled;
  }
}
