import {
  applyV2Command,
  createV2Store,
  type EtcdReply,
  parseV2Request,
  type V2Request,
} from "../core/models/etcd/index.js";
import type { Step } from "../core/models/fleet/index.js";
import {
  createState,
  createUnitFile,
  engineReplied,
  FLEET_DEFAULTS,
  type FleetEffect,
  type FleetState,
  heartbeat,
  ordered,
  parseUnit,
  runEngine,
  schedule,
  unitText,
  writeJob,
  writeMachine,
  writeTargetState,
} from "../core/models/fleet/index.js";
import { figure, print, secondsOf } from "./report.js";

const PREFIX = FLEET_DEFAULTS.keyPrefix;
const PER_RACK = 20;
const UNITS_PER_MACHINE = 10;

/** Measures whole passes of the leading fleetd, with an etcd that responds immediately. */
export function benchFleetPass(sizes: readonly number[]): void {
  console.log(
    "fleet: a whole pass of a leading fleetd, profile faithful: time of etcd's store, time of fleetd",
  );
  for (const machines of sizes) {
    const bench = new PassBench(machines);
    const label = `${figure(machines)} machines, ${figure(machines * UNITS_PER_MACHINE)} units`;
    print(`${label}, the first pass`, shown(bench.pass()));
    print(`${label}, nothing changed`, shown(best(() => bench.pass())));
    print(
      `${label}, a machine lost, 10 units new`,
      shown(
        best((nth) => {
          bench.change(nth);
          return bench.pass();
        }),
      ),
    );
  }
}

const NO_ANSWER: EtcdReply = { ok: false, unreachable: "closed" };

interface Spent {
  readonly etcd: number;
  readonly fleetd: number;
}

/** Takes the fastest of eight passes. */
function best(pass: (nth: number) => Spent): Spent {
  const spent = Array.from({ length: 8 }, (_, nth) => pass(nth));
  return spent.reduce((left, right) => (left.fleetd <= right.fleetd ? left : right));
}

function shown({ etcd, fleetd }: Spent): string {
  return `${(etcd * 1_000).toFixed(1)} ms, ${(fleetd * 1_000).toFixed(1)} ms`;
}

class PassBench {
  readonly #store = createV2Store();
  readonly #state: FleetState;
  readonly #machines: number;
  readonly #hashes: readonly string[];
  #units = 0;
  #now = 1_000_000;

  constructor(machines: number) {
    this.#machines = machines;
    this.#state = createState({ ...FLEET_DEFAULTS, machineId: "f".repeat(32) });
    this.#state.phase = "running";
    const racks = this.#racks;
    for (let i = 0; i < machines; i++) {
      const metadata = { rack: `r${i % racks}` };
      this.#etcd(writeMachine(PREFIX, { id: idOf(i), publicIp: "", metadata }, 30, false));
    }
    // One unit file per rack, because real fleets also run many instances of a few templates.
    this.#hashes = Array.from({ length: racks }, (_, rack) => {
      const parsed = parseUnit(
        `[Service]\nExecStart=/bin/true\n[X-Fleet]\nMachineMetadata=rack=r${rack}\n`,
      );
      if (!parsed.ok) throw new Error(parsed.error);
      this.#etcd(createUnitFile(PREFIX, parsed.unit.hash, unitText(parsed.unit)));
      return parsed.unit.hash;
    });
    for (let i = 0; i < machines * UNITS_PER_MACHINE; i++) {
      const place = (i % racks) + racks * (Math.floor(i / racks) % (machines / racks));
      this.#submit(idOf(place));
    }
  }

  get #racks(): number {
    return Math.max(1, Math.floor(this.#machines / PER_RACK));
  }

  #submit(machine: string | null): void {
    const unit = `unit-${String(this.#units).padStart(7, "0")}.service`;
    const hash = this.#hashes[this.#units % this.#racks] ?? "";
    this.#units++;
    this.#etcd(writeJob(PREFIX, unit, hash));
    this.#etcd(writeTargetState(PREFIX, unit, "launched"));
    if (machine === null) return;
    this.#etcd(schedule(PREFIX, unit, machine));
    this.#etcd(heartbeat(PREFIX, unit, machine, 30));
  }

  /** Removes a machine and adds ten units. */
  change(nth: number): void {
    this.#etcd({ op: "delete", key: `${PREFIX}/machines/${idOf(nth)}`, recursive: true });
    for (let i = 0; i < 10; i++) this.#submit(null);
  }

  /** Runs a pass, including the writes of its tasks. */
  pass(): Spent {
    const effects: FleetEffect[] = [];
    const step: Step = { state: this.#state, now: this.#now, out: { facts: [], effects } };
    let [etcd, fleetd] = [0, secondsOf(1, () => runEngine(step))];
    for (let effect = effects.shift(); effect !== undefined; effect = effects.shift()) {
      if (effect.kind === "order") {
        const { id, counts } = effect;
        // Drawing the order is the work of the simulator, and not measured.
        const orders = counts.map((count) =>
          Array.from({ length: count }, (_, i) => count - 1 - i),
        );
        fleetd += secondsOf(1, () => ordered(step, id, orders));
      } else if (effect.kind === "etcd-call") {
        const { id, request } = effect;
        const replies: EtcdReply[] = [];
        etcd += secondsOf(1, () => {
          replies.push(this.#etcd(request));
        });
        this.#state.calls.delete(id);
        const [answer = NO_ANSWER] = replies;
        fleetd += secondsOf(1, () => engineReplied(step, answer));
      }
    }
    return { etcd, fleetd };
  }

  #etcd(request: V2Request): EtcdReply {
    const parsed = parseV2Request(request, this.#now);
    if (!parsed.ok) return parsed.failure;
    if (parsed.command.op === "watch") throw new Error("not a watch");
    return applyV2Command(this.#store, parsed.command, this.#now, []);
  }
}

function idOf(machine: number): string {
  return machine.toString(16).padStart(32, "0");
}
