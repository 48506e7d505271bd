import {
  createGenerator,
  DAY,
  type Generator,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
} from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import {
  fcosGraph,
  installedSlots,
  otherSlot,
  type SlotName,
  zincati,
} from "../../../core/update/index.js";

/** Oldest first. */
const VERSIONS = ["1", "2", "3", "4", "5"] as const;
const STEPS = 200;
const SIZE_BYTES = 1000;

/** Zincati's limits. */
const DEPLOY_ATTEMPTS = 12;
const POSTPONEMENTS = 10;
const PAUSE_MAX: Micros = 5.5 * MINUTE;

/** The windows on the first day of 1970, a Thursday, in minutes. Users can outlast the first one. */
const WINDOWS = [
  { start: 60, length: 8, start_time: "01:00" },
  { start: 120, length: 300, start_time: "02:00" },
] as const;

type Effect = zincati.ZincatiEffect;

/**
 * Runs Zincati through failed requests and downloads, restarts, rollbacks, and users who log in and out. Returns the first
 * difference from its rules; null if there is none.
 */
export function tryZincati(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "zincati")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #state: zincati.ZincatiState;
  /** How many of ten downloads fail. */
  readonly #failing: number;
  readonly #slots = installedSlots("2");
  #running: SlotName = "USR-A";
  #boot = 0;
  #now: Micros = 0;
  /** The timer or request that the agent waits for. */
  #next: Effect | null = null;
  #sessions = 0;
  #received = { url: "", bytes: 0 };
  #staged: string | null = null;
  /** The fields below begin anew with each process. */
  #holdsLock = false;
  #denied = new Set<string | null>();
  #target: string | null = null;
  #failures = 0;
  #postponed = 0;

  constructor(g: Generator) {
    this.#g = g;
    this.#failing = pick(g, [2, 2, 10]);
    this.#state = zincati.zincati.create(drawConfig(g));
  }

  run(): void {
    this.#reboot();
    for (let i = 0; i < STEPS; i++) {
      const draw = nextBelow(this.#g, 100);
      if (draw === 0) this.#reboot();
      else if (draw <= 2) this.#start();
      else if (draw <= 8) this.#logIn(pick(this.#g, [0, 1, 2]));
      else this.#proceed();
    }
  }

  #logIn(count: number): void {
    this.#sessions = count;
    zincati.zincati.step(this.#state, { kind: "sessions", count }, this.#now, {
      facts: [],
      effects: [],
    });
  }

  #reboot(): void {
    this.#boot++;
    this.#staged = null;
    this.#sessions = 0;
    this.#start();
  }

  #start(): void {
    this.#holdsLock = this.#state.config.strategy.kind === "fleet_lock";
    this.#denied = new Set(Object.values(this.#slots).map(({ version }) => version));
    this.#target = null;
    const [running, slots, bootId] = [this.#running, this.#slots, String(this.#boot)];
    this.#tell({ kind: "start", running, slots, bootId }, false);
  }

  #proceed(): void {
    const next = this.#next;
    if (next?.kind === "arm-timer") this.#tick(next.delay);
    else if (next?.kind === "graph-request") this.#sendGraph(next.id);
    else if (next?.kind === "download") this.#download(next);
    else if (next?.kind === "finalize") this.#finalize(next);
    else if (next?.kind === "fleet-lock-request") {
      this.#answerLock(next.id, next.request.path === "/v1/pre-reboot");
    } else throw new Difference("Zincati waits for nothing, and never goes on");
  }

  #tick(delay: Micros): void {
    if (delay > PAUSE_MAX) throw new Difference(`Zincati pauses for ${delay} µs`);
    this.#now += delay;
    const { config, phase } = this.#state;
    const decides = phase.name === "UpdateStaged" && config.strategy.kind !== "fleet_lock";
    this.#tell(
      { kind: "timer", timer: "tick" },
      decides && this.#reboots(isOpen(config, this.#now)),
    );
  }

  /** Whether the agent must reboot, after its strategy has allowed or refused it. */
  #reboots(isAllowed: boolean): boolean {
    if (!isAllowed && this.#state.config.profile !== "fixed") this.#postponed = 0;
    return isAllowed && (this.#sessions === 0 || this.#postponed++ >= POSTPONEMENTS);
  }

  #sendGraph(id: number): void {
    if (this.#holdsLock)
      throw new Difference("Zincati looks for updates before it has released the lock");
    if (this.#target !== null) throw new Difference(`Zincati gives up the release ${this.#target}`);
    if (nextBelow(this.#g, 5) === 0) {
      this.#tell({ kind: "graph-reply", id, reply: { ok: false, status: 500 } }, false);
      return;
    }
    const booted = this.#slots[this.#running].version ?? "";
    const offered = VERSIONS.filter(() => nextBelow(this.#g, 3) === 0);
    const newest = offered.findLast((version) => !this.#denied.has(version)) ?? null;
    const isWanted = newest !== null && (newest > booted || this.#state.config.allowDowngrade);
    this.#target = isWanted ? newest : null;
    this.#failures = 0;
    this.#postponed = 0;
    this.#tell(
      { kind: "graph-reply", id, reply: { ok: true, graph: graphOf(booted, offered) } },
      false,
    );
  }

  #beginDownload({ url, offsetBytes }: Effect & { readonly kind: "download" }): void {
    const target = this.#target;
    if (target === null || target === this.#staged || url !== fcosGraph.commitOf(target)) {
      throw new Difference(
        `Zincati downloads ${url}, but needs ${target === this.#staged ? "nothing" : target}`,
      );
    }
    const bytes = this.#received.url === url ? this.#received.bytes : 0;
    if (offsetBytes !== bytes)
      throw new Difference(`a download goes on at byte ${offsetBytes}, not ${bytes}`);
    this.#received = { url, bytes };
    this.#staged = null;
  }

  #download({ id, url, offsetBytes: bytes }: Effect & { readonly kind: "download" }): void {
    const target = this.#target;
    const fails = nextBelow(this.#g, 10) < this.#failing;
    this.#staged = fails ? null : target;
    if (fails && ++this.#failures === DEPLOY_ATTEMPTS) {
      if (this.#state.config.profile === "fixed") this.#denied.add(target);
      this.#target = null;
    }
    if (fails && nextBelow(this.#g, 2) === 0) {
      this.#received = { url, bytes: bytes + 1 };
      this.#tell({ kind: "download-progress", id, receivedBytes: bytes + 1 }, false);
      this.#tell({ kind: "download-failed", id }, false);
    } else {
      this.#received = { url, bytes: 0 };
      this.#tell({ kind: "download-done", id, verdict: fails ? "hash-mismatch" : "good" }, false);
    }
  }

  #answerLock(id: number, locks: boolean): void {
    if (locks !== (this.#target !== null && this.#target === this.#staged)) {
      throw new Difference(
        locks
          ? "Zincati takes the lock without an update"
          : "Zincati releases the lock before its reboot",
      );
    }
    const status = pick(this.#g, [200, 200, 200, 200, 200, 200, 409, 500, null]);
    if (status === 200) this.#holdsLock = locks;
    const answer = status === null ? null : { status, body: "" };
    this.#tell({ kind: "fleet-lock-answer", id, answer }, locks && this.#reboots(status === 200));
  }

  #finalize({ id, slot, version }: Effect & { readonly kind: "finalize" }): void {
    if (version !== this.#staged || slot !== otherSlot(this.#running)) {
      throw new Difference(`Zincati boots ${version} in ${slot}, but has staged ${this.#staged}`);
    }
    const ok = nextBelow(this.#g, 4) > 0;
    this.#tell({ kind: "finalized", id, ok }, false);
    if (!ok) return;
    this.#slots[slot] = { version, complete: true, priority: 2, tries: 0, successful: true };
    // Otherwise somebody rolls the release back.
    if (nextBelow(this.#g, 2) === 0) this.#running = slot;
    this.#reboot();
  }

  /** @param reboots - whether the agent must reboot now */
  #tell(stimulus: zincati.ZincatiStimulus, reboots: boolean): void {
    const effects: Effect[] = [];
    zincati.zincati.step(this.#state, stimulus, this.#now, { facts: [], effects });
    this.#next = effects.at(-1) ?? null;
    if (this.#next?.kind === "download") this.#beginDownload(this.#next);
    if ((this.#next?.kind === "finalize") === reboots) return;
    const users = `${this.#sessions} users, who have postponed it ${this.#postponed} times`;
    throw new Difference(
      `after "${stimulus.kind}" Zincati ${reboots ? "doesn't reboot" : "reboots"}, with ${users}`,
    );
  }
}

function drawConfig(g: Generator): zincati.ZincatiConfig {
  const profile = pick(g, ["faithful", "fixed"] as const);
  const window = WINDOWS.map(({ start_time, length }) => ({
    days: ["Thu"],
    start_time,
    length_minutes: length,
  }));
  const read = zincati.readSchedule({ window }, [], profile);
  if (!read.ok) throw new Difference(read.error);
  const identity = {
    basearch: "x86_64",
    stream: "stable",
    platform: "metal",
    nodeUuid: "0".repeat(32),
    group: "default",
    rolloutWariness: null,
  };
  return {
    profile,
    identity,
    enabled: true,
    allowDowngrade: nextBelow(g, 2) === 0,
    strategy: pick<zincati.Strategy>(g, [
      { kind: "immediate" },
      { kind: "fleet_lock" },
      { kind: "fleet_lock" },
      { kind: "periodic", schedule: read.schedule },
    ]),
    steadyInterval: 5 * MINUTE,
    epoch: pick(g, [0, 20 * MINUTE]),
    sizeBytes: SIZE_BYTES,
    seed: nextBelow(g, 1000),
  };
}

/** Whether a host without a lock may reboot. The real agent's windows last a minute too long. */
function isOpen({ strategy, epoch, profile }: zincati.ZincatiConfig, now: Micros): boolean {
  if (strategy.kind !== "periodic") return true;
  const minute = Math.floor(((epoch + now) % (7 * DAY)) / MINUTE);
  const extra = profile === "faithful" ? 1 : 0;
  return WINDOWS.some(({ start, length }) => minute >= start && minute < start + length + extra);
}

/** A graph in which `offered` follow `booted`, newest first. Other releases have an edge to the newest one. */
function graphOf(booted: string, offered: readonly string[]): fcosGraph.Graph {
  const versions: readonly string[] = VERSIONS;
  const { ageIndex, scheme } = fcosGraph.METADATA;
  const nodes = versions.map((version) => ({
    version,
    payload: fcosGraph.commitOf(version),
    metadata: { [scheme]: "checksum", [ageIndex]: version },
  }));
  const from = versions.indexOf(booted);
  const own = offered.toReversed().map((version) => [from, versions.indexOf(version)] as const);
  const others = [...versions.keys()].filter((other) => other !== from);
  return {
    nodes,
    edges: [...own, ...others.map((other) => [other, versions.length - 1] as const)],
  };
}
