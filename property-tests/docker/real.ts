/** Puts the projects through their drills in a real engine of the lab's own. */
import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { provideKit } from "./kit.js";
import { type DrillName, type Outcome, PORT, type Project } from "./testing/projects.js";

const START_MS_MAX = 60_000;
/** Docker's delay between two restarts grows to a minute. */
const RECOVERY_MS_MAX = 75_000;

export const call = async (program: string, ...words: string[]): Promise<string> =>
  (await promisify(execFile)(program, words)).stdout.trim();

const docker = (...words: string[]): Promise<string> => call("docker", ...words);

async function until<T>(
  limitMs: number,
  look: () => Promise<T | undefined>,
): Promise<T | undefined> {
  for (const end = Date.now() + limitMs; Date.now() < end; await sleep(1_000)) {
    const seen = await look().catch(() => undefined);
    if (seen !== undefined) return seen;
  }
  return undefined;
}

const beside = (path: string): string => new URL(path, import.meta.url).pathname;

/** The engine needs namespaces of its own. So this starts the present program again in those, and does the work there. */
export async function inLab(job: (work: string) => Promise<void>): Promise<void> {
  const { WORK: work, DOCKER_HOST: socket } = process.env;
  if (work !== undefined && socket === `unix://${work}/docker.sock`) return job(work);
  const lab = [beside("../kubelets/lab/enclose.sh"), provideKit(), beside("machine.sh")];
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.exitCode = spawnSync("bash", [...lab, ...self], { stdio: "inherit" }).status ?? 1;
}

/** With `--record`, it prints a new recording instead. */
export function compareWith(recording: string, seen: object, what: string): void {
  if (process.argv.includes("--record")) console.log(JSON.stringify(seen, null, 2));
  else {
    assert.deepEqual(seen, JSON.parse(readFileSync(beside(recording), "utf8")));
    console.log(`All ${what} have ended as in the recording.`);
  }
}

export class Engine {
  #daemon: ChildProcess | undefined;

  constructor(
    private readonly work: string,
    private readonly store: "classic" | "containerd",
  ) {}

  async start(): Promise<void> {
    const folder = join(this.work, this.store);
    const settings = {
      hosts: [process.env.DOCKER_HOST],
      "data-root": folder,
      "exec-opts": ["native.cgroupdriver=cgroupfs"],
      features: { "containerd-snapshotter": this.store === "containerd" },
    };
    writeFileSync(`${folder}.json`, JSON.stringify(settings));
    const log = openSync(`${folder}.log`, "a");
    this.#daemon = spawn("dockerd", ["--config-file", `${folder}.json`], {
      stdio: ["ignore", log, log],
    });
    if ((await until(START_MS_MAX, () => docker("version"))) === undefined)
      throw new Error(`Docker does not start; see ${folder}.log`);
  }

  /** As systemd does before a reboot. */
  async stop(): Promise<void> {
    if (this.#daemon?.kill()) await once(this.#daemon, "exit");
  }
}

/** The containers of one project. */
export class Deployment {
  readonly #web: string;
  readonly #db: string;
  #writes = 0;
  /** The number of the write that `prepare` has made. */
  #prepared = 0;

  constructor(
    readonly project: Project,
    private readonly file: string,
  ) {
    this.#web = `${project.name}-web-1`;
    this.#db = `${project.name}-db-1`;
  }

  #compose(...words: string[]): Promise<string> {
    return call("docker-compose", "-f", this.file, ...words);
  }

  async #up(): Promise<void> {
    await this.#compose("up", "--detach", "--pull", "never", "--no-build");
  }

  /** Begins with new containers, and makes a write. */
  async prepare(): Promise<void> {
    await this.#compose("down");
    await this.#up();
    this.#prepared = this.#writes + 1;
    if ((await this.outcome()) !== "recovers") throw new Error(`${this.#web} does not work`);
  }

  /** The reboot is left to the caller, because all projects share the engine. */
  async stage(drill: Exclude<DrillName, "the host reboots">): Promise<void> {
    if (drill === "containers are replaced") {
      await this.#compose("down");
      return this.#up();
    }
    const isLate = drill === "db starts 40 s late";
    // The server goes first, so that it does not notice the end of its database.
    if (isLate) await docker("kill", this.#web);
    await docker("kill", this.#db);
    if (isLate) await docker("start", this.#web);
    await sleep(isLate ? 40_000 : 3_000);
    await docker("start", this.#db);
  }

  async outcome(): Promise<Outcome> {
    const key = ++this.#writes;
    const format = "{{.State.Status}} {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const seen = await until<Outcome>(RECOVERY_MS_MAX, async () => {
      const [status, address] = (await docker("inspect", "--format", format, this.#web)).split(" ");
      // A container that waits for its restart is "restarting".
      if (status === "exited") return "stays down";
      if (!address) return undefined;
      const send = (method: string, path: string): Promise<Response> =>
        fetch(`http://${address}:${PORT}${path}`, { method, signal: AbortSignal.timeout(3_000) });
      if (!(await send("PUT", `/k${key}x/value`)).ok) return undefined;
      const earlier = await send("GET", `/k${this.#prepared}x`);
      return earlier.ok ? "recovers" : earlier.status === 404 ? "loses a write" : undefined;
    });
    return seen ?? "stays down";
  }
}
