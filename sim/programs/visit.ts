/**
 * A user's command in a run that was executed again up to a moment. Simulated time passes only while the command waits for something
 * other than input. It is a native program like any other, so it reaches only the simulated disks, network and processes.
 */
import { HOUR, type LogRecord, MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";
import {
  type Arrival,
  REFUSED,
  type Reach,
  SHARED,
  type Shown,
  type VisitProgress,
  type VisitStep,
} from "../simulation/index.js";
import { Disks } from "./files/index.js";
import {
  containerOf,
  hasShell,
  inFolderOf,
  SIGNALLED,
  Terminal,
  VisitorCommand,
  variablesBeside,
} from "./native/index.js";
import { Sandbox } from "./pods/index.js";
import {
  type Checks,
  outside,
  type Part,
  programFiles,
  type Run,
  type SimulatedProcess,
} from "./runtime/index.js";

/** So much simulated time passes at most before the user sees output and can type again. */
const SLICE: Micros = 100 * MILLISECOND;
/** The same in real time, so that Ctrl-C stops a busy command soon. */
const SLICE_REAL_MS = 50;
/** A command that waits for ever must not compute for ever. */
const VISIT_MAX: Micros = HOUR;
const KILLED = SIGNALLED + 9;

/** What the user is told of while the command runs. */
const TOLD: ReadonlySet<string> = new Set(
  "fault.begin host.up host.down program.started program.struck program.ended".split(" "),
);

/** Whether a fact only repeats the fault or the fact before it. */
function isEcho({ kind, data }: LogRecord): boolean {
  const { reason, fault } = fieldsOf(data);
  if (kind === "fault.begin") return fieldsOf(fault).kind === "crash";
  return kind === "program.ended" && (reason === "host-down" || reason === "killed");
}

const placeOf = ({ pod, host, unit }: SimulatedProcess): string => (pod ? unit : `${host}/${unit}`);

type Step<Name extends VisitStep["step"]> = Extract<VisitStep, { readonly step: Name }>;

export class Visit {
  /** Must be among the parts of the run. */
  readonly part: Part = {
    begin: () => {
      // A warm start executes other runs first.
      this.#ended.clear();
      return {
        ended: (process) => {
          const key = `${process.host} ${process.unit}`;
          this.#ended.delete(key);
          if (process.unit !== "") this.#ended.set(key, process as SimulatedProcess);
        },
      };
    },
  };

  /** The last process of each unit that has ended, oldest first. It still has its variables and its files. */
  readonly #ended = new Map<string, SimulatedProcess>();
  readonly #shown: Shown[] = [];
  #run!: Run;
  #endsAt: Micros = 0;
  #node = -1;
  #server: SimulatedProcess | undefined;
  #terminal: Terminal | null = null;
  #command: VisitorCommand | null = null;
  /** The process that the command ends with. */
  #owner: SimulatedProcess | undefined;

  constructor(private readonly shared: Int32Array) {}

  /** Returns null if a program is stuck. */
  async reach(
    { at, place, kinds }: Reach,
    begin: (checks: Checks) => Run,
  ): Promise<Arrival | null> {
    const facts: LogRecord[] = [];
    const record = (each: LogRecord): void => {
      if (each.type !== "fact") return;
      if (this.#command !== null) this.#tell(each);
      else if (kinds.includes(each.kind)) facts.push(each);
    };
    const run = begin({ observer: { record } });
    this.#run = run;
    this.#endsAt = at + VISIT_MAX;
    run.simulation.prolong(this.#endsAt);
    do {
      if (!(await this.#advance(Math.min(at, run.at + SECOND)))) return null;
      Atomics.add(this.shared, SHARED.seconds, 1);
    } while (run.at < at && !run.simulation.isStopped);
    const server = this.#serverAt(place);
    this.#server = server;
    this.#node = server?.node ?? run.simulation.nodeNamed(place);
    const opened = [...Disks.overlays().values()]
      .flatMap((overlay) => [...overlay.tree()])
      .flatMap(([, node]) => (node.isFile && !node.real?.origin && node.real?.path) || []);
    const root = server && containerOf(server);
    return {
      facts,
      files: [...new Set([...programFiles, ...opened])],
      state: this.#state(),
      containers: [...run.processes]
        .filter((each) => !root && each.node === this.#node && containerOf(each))
        .map(placeOf),
      container: root
        ? {
            name: server.pod ? server.unit : root.spec.name,
            isRunning: server.isAlive,
            hasShell: hasShell(server),
          }
        : null,
    };
  }

  /** The process whose variables and container the command gets. A host with several containers has none. */
  #serverAt(place: string): SimulatedProcess | undefined {
    const all = [...this.#run.processes, ...[...this.#ended.values()].reverse()];
    const named = all.find((each) => `${placeOf(each)}/`.startsWith(`${place}/`));
    const own = all.filter(({ pod, host }) => !pod && host === place);
    const isAlone = own.every(({ unit }) => unit === own[0]?.unit);
    const onHost = own.find((each) => isAlone || !containerOf(each));
    return this.#run.simulation.nodeNamed(place) >= 0 ? onHost : named;
  }

  #state(): Arrival["state"] {
    const { simulation } = this.#run;
    const pod = this.#server?.pod;
    const power = simulation.hosts[this.#node]?.power ?? "absent";
    if (power !== "up") return power;
    if (simulation.isPaused(this.#node)) return "paused";
    return pod instanceof Sandbox && !pod.isOpen ? "gone" : "up";
  }

  #tell(fact: LogRecord): void {
    const text = textOf(fieldsOf(fact.data), "text");
    // In a container, the refused calls of the command count as the server's.
    const isOwn = fact.host === this.#owner?.host && text.startsWith(REFUSED);
    if (isOwn) this.#shown.push({ kind: "note", text });
    else if (TOLD.has(fact.kind) && !isEcho(fact)) this.#shown.push({ kind: "fact", fact });
  }

  /** Returns null if a program is stuck. */
  attend(asked: VisitStep): Promise<VisitProgress | null> {
    if (asked.step === "enter") this.#enter(asked);
    else this.#type(asked);
    return this.#goOn();
  }

  #enter({ script, size, way, dropsFaults }: Step<"enter">): void {
    const [run, server] = [this.#run, this.#server];
    if (dropsFaults) run.simulation.dropLaterFaults();
    const terminal = new Terminal(size, (kind, bytes) =>
      // A copy of its own, because a message carries the whole pool of a buffer.
      this.#shown.push({ kind, bytes: new Uint8Array(bytes) }),
    );
    const command = new VisitorCommand(terminal);
    this.#terminal = terminal;
    this.#command = command;
    if (way === "image" && server !== undefined) {
      this.#owner = server;
      command.startInside(server, script);
      return;
    }
    const root = server && containerOf(server);
    const obstacle = run.shell(this.#node, {
      command: root ? inFolderOf(root, script) : script,
      environment: server ? variablesBeside(server) : {},
      limit: VISIT_MAX,
      onFact: (kind, { text }) => {
        if (kind === "program.printed") this.#shown.push({ kind: "note", text: String(text) });
      },
      visitor: {
        pod: server?.pod,
        ignoresPause: way === "disk",
        start: (process) => {
          this.#owner = process as SimulatedProcess;
          command.startBeside(this.#owner, root && server, way !== "disk");
        },
      },
    });
    if (obstacle !== null) throw new Error(obstacle);
  }

  #type({ input, size }: Step<"continue">): void {
    const terminal = this.#terminal;
    this.#run.schedule(this.#run.at, () => {
      terminal?.refresh(size);
      for (const bytes of input) terminal?.type(bytes && Buffer.from(bytes));
    });
  }

  /** Returns false if a program is stuck. */
  #advance(until: Micros): Promise<boolean> {
    return new Promise((done) => this.#run.advance(until, (_, isStuck) => done(!isStuck)));
  }

  async #goOn(): Promise<VisitProgress | null> {
    const [run, command] = [this.#run, this.#command as VisitorCommand];
    const realMs = (): number => outside(() => performance.now());
    const [end, realEnd] = [run.at + SLICE, realMs() + SLICE_REAL_MS];
    for (let until = run.at; ; until += MILLISECOND) {
      if (!(await this.#advance(until))) return null;
      const cut = (command.code ?? KILLED) === KILLED ? this.#whyCut() : null;
      if (cut !== null) this.#shown.push({ kind: "note", text: cut });
      const code = cut === null ? command.code : KILLED;
      const { waitsFor } = command;
      const isDue = this.#terminal?.isFull || until >= end || realMs() > realEnd;
      if (code !== null || waitsFor === "input" || isDue)
        return { at: run.at, shown: this.#shown.splice(0), waitsFor, code };
    }
  }

  /** Why the command cannot go on; null if it can. */
  #whyCut(): string | null {
    const { simulation, at } = this.#run;
    if (simulation.isStopped) return "the simulation has stopped";
    if (at >= this.#endsAt) return "a shell lasts at most one simulated hour";
    if (this.#owner?.isAlive !== false) return null;
    if (simulation.hosts[this.#node]?.power !== "up") return "the shell went down with its host";
    return this.#owner === this.#server
      ? "the shell ended with its container"
      : "the shell was killed, or has reached a limit of the native engine";
  }
}
