import { BehaviorSubject, distinctUntilChanged, type Observable, Subject } from "rxjs";
import { MILLISECOND, MINUTE, type Micros, stepInPlace } from "../../../core/kernel/index.js";
import {
  type Answer,
  type Exchanges,
  hostCount,
  type Question,
  type ServerFact,
  type ServerState,
  type ServerStimulus,
  TICK,
  updateServer,
} from "../../../core/operate/update-server/index.js";
import { counted } from "../../../core/text/words/index.js";
import { writeProblem } from "../../files/orlog/index.js";
import { type ServicePort, Unavailable, withZone, type ZoneLookup } from "../port.js";
import { ServiceClock } from "./clock.js";
import { firstSnapshot, provenanceOf, recover } from "./recover.js";
import { type Position, Segment } from "./segment.js";
import { encodeSnapshot, packSnapshot } from "./snapshot.js";
import { type Archive, DataProblem, InUse, prune, type Storage } from "./storage.js";

export interface StoreOptions {
  readonly zones: ZoneLookup;
  /** Older files are deleted beyond this size. */
  readonly keepBytes: number;
  /** See `ServiceClock`. */
  readonly speed?: number;
  /** A snapshot is taken when a start would have to repeat so many checks, or as much other work. */
  readonly snapshotAfter?: number;
  /** Whether the data comes from a backup, if the caller knows. Otherwise any copy counts as one. */
  readonly isRestored?: boolean;
  /** Gets sentences for the operator. */
  warn(text: string): void;
  /** The data could not be read again after a failure. The service has no state, and must end. */
  onLost(error: unknown): void;
}

const SNAPSHOT_AFTER = 60_000;

/** Ticks and changes may count all hosts. So many of them take as long as a check. */
const HOSTS_PER_CHECK = 100;
const FACTS_PER_CHECK = 4;

/** How often the log is synced, or tried again. */
const UPKEEP_MS = 1_000;

const firstPosition = (epoch: Micros): Position => ({
  ...firstSnapshot(epoch),
  file: 1,
  end: null,
  untold: null,
});

const reasonOf = (error: unknown): string =>
  (error instanceof DataProblem ? error.diagnostic : writeProblem("", error)).found;

/**
 * A running update service. If its log cannot be written, it returns to the stored state, and refuses all questions until it can
 * write again. On a shared storage it is a standby meanwhile, and whenever another process has the lock.
 */
export class StoredService implements ServicePort {
  readonly facts = new Subject<ServerFact>();
  readonly #storage: Storage;
  readonly #options: StoreOptions;
  readonly #serves = new BehaviorSubject(false);
  #timers: NodeJS.Timeout[] = [];
  /** Where the open file began, or the next one will. Its `state` is the current one. */
  #position = firstPosition(0);
  #clock: ServiceClock | null = null;
  /** Whether the state is what the storage has. */
  #isLoaded = false;
  /** How often the state was loaded. On a shared storage, each time begins a term. */
  #loads = 0;
  /** The data comes from a backup, and the pause of its rollouts is not stored yet. */
  #mustPause = false;
  #segment: Segment | null = null;
  #problem: string | null = null;
  /** Since the last snapshot, in checks. */
  #work = 0;
  #saving: Promise<void> | null = null;
  #recovering: Promise<void> | null = null;

  private constructor(storage: Storage, options: StoreOptions) {
    this.#storage = storage;
    this.#options = options;
  }

  /** Opens a storage, or creates it. The service closes it. @throws DataProblem */
  static async open(storage: Storage, options: StoreOptions): Promise<StoredService> {
    const service = new StoredService(storage, options);
    await service.#open();
    return service;
  }

  get state(): ServerState {
    return this.#position.state;
  }

  get problem(): string | null {
    return this.#problem;
  }

  /** False while it is a standby. A subscriber gets the current value at once. */
  get serves(): Observable<boolean> {
    return this.#serves.pipe(distinctUntilChanged());
  }

  now(): Micros {
    return this.#clock?.now() ?? 0;
  }

  ask<Kind extends keyof Exchanges>(
    question: Question<Kind> & { kind: Kind },
  ): Promise<Answer<Kind>> {
    const utc = this.state.service.config.epoch + this.now();
    const whole = withZone(question as Question, this.#options.zones, utc);
    // The machine gets exactly what the log will give it again. The copy also frees the body that its texts were cut from.
    return this.#step(JSON.parse(JSON.stringify(whole))) as Promise<Answer<Kind>>;
  }

  async confirm(): Promise<boolean> {
    if (!this.#storage.isShared) return true;
    return this.#segment !== null && this.#persist(this.#segment);
  }

  /** Leaves a snapshot, so that the next start, perhaps of another version, has nothing to repeat. */
  async close(): Promise<void> {
    this.#stopTimers();
    while ((this.#recovering ?? this.#saving) !== null) await (this.#recovering ?? this.#saving);
    this.#endFile();
    this.#problem ??= "The service is stopping.";
    await this.#saving;
    this.facts.complete();
    this.#serves.complete();
    await this.#storage.close();
  }

  async #open(): Promise<void> {
    const { isRestored, speed = 1 } = this.#options;
    try {
      this.#load(await this.#claim());
      // The open file of a copy names the old place.
      if (isRestored === false) this.#work = Infinity;
      this.#mustPause = isRestored ?? this.#mustPause;
    } catch (error) {
      if (!(error instanceof InUse && this.#storage.isShared && isRestored === undefined)) {
        await this.#storage.close();
        throw error;
      }
      this.#refuseAll(error);
    }
    if (!this.#storage.isShared) this.#serves.next(true);
    const isServing = this.#isLoaded && (await this.#serve());
    // Only the caller knows where the data comes from, so a later attempt would not do.
    if (isRestored !== undefined && !isServing) {
      await this.#storage.close();
      const [found, advice] = [this.#problem ?? "", "Run the command again."];
      throw DataProblem.at(
        this.#storage.name,
        "E_LOG_WRITE",
        found,
        "a log that can be written",
        advice,
      );
    }
    this.#timers = [
      setInterval(() => this.#tick(), TICK / MILLISECOND / speed),
      setInterval(() => this.#keepUp(), UPKEEP_MS),
    ];
  }

  #stopTimers(): void {
    for (const timer of this.#timers.splice(0)) clearInterval(timer);
  }

  async #claim(): Promise<Archive> {
    await this.#storage.claim();
    return this.#storage.read();
  }

  #load(archive: Archive): void {
    const { warn, speed = 1 } = this.#options;
    const found = recover(archive);
    for (const path of found?.skipped ?? [])
      warn(`${path} is damaged. The log was read instead, so nothing is lost.`);
    for (const sentence of found?.recalled ?? []) warn(sentence);
    // This version cannot repeat what it has recalled, so its own steps begin with a snapshot.
    this.#work = found?.recalled ? Infinity : (found?.steps ?? 0);
    this.#position = found ?? firstPosition(this.#storage.utc());
    const provenance = provenanceOf(archive);
    this.#mustPause = provenance === "copy";
    // A backup is only recognised from the first file on that names its place.
    if (provenance === "unknown" && this.#position.end !== null) this.#work = Infinity;
    const { service, setBack = 0 } = this.state;
    const setting = { epoch: service.config.epoch, setBack };
    this.#clock = new ServiceClock(() => this.#storage.utc(), setting, this.#position.at, speed);
    this.#isLoaded = true;
    this.#loads++;
  }

  /** Begins to write after the state was loaded. Its first steps come before those of any host. Returns whether they are stored. */
  async #serve(): Promise<boolean> {
    // A kill came between the end of a file and its snapshot.
    if (this.#position.end === null && this.#work > 0) {
      this.#saveSnapshot();
      await this.#saving;
    }
    if (!this.#beginFile()) return false;
    this.#turnFileIfDue();
    this.#correctClock();
    const pauses = this.#mustPause ? this.#pauseAll() : 0;
    // The tick tells the machine of the break before a host does.
    this.#tick();
    if (this.#segment === null || !(await this.#persist(this.#segment))) return false;
    if (this.#mustPause) {
      this.#options.warn(
        `The data is a copy, as from a backup, and lacks what has happened since. Paused ${counted(pauses, "rollout")}. Check halts, reboot slots and tokens before you resume.`,
      );
      // The next file names its own place, so the next start pauses nothing.
      this.#mustPause = false;
      await this.#saving;
      this.#work = Infinity;
      this.#turnFileIfDue();
    }
    if (!(await this.confirm())) return false;
    this.#serves.next(true);
    return true;
  }

  /** Also pauses the rollouts that are done, because new hosts still get their release. Returns how many are paused then. */
  #pauseAll(): number {
    this.#tell({ kind: "change", change: { kind: "restore" }, author: "restore" });
    return [...this.state.rollouts.values()].filter(({ status }) => status === "paused").length;
  }

  #correctClock(): void {
    this.now();
    const setting = this.#clock?.setting;
    const { epoch } = this.state.service.config;
    if (setting === undefined || setting.epoch === epoch) return;
    const minutes = counted(Math.round(Math.abs(setting.epoch - epoch) / MINUTE), "minute");
    this.#options.warn(
      `The service's clock was ${minutes} ${setting.epoch < epoch ? "ahead" : "behind"}, and is corrected. The times of earlier events move by as much.`,
    );
    // The header of a file has the epoch.
    this.#work = Infinity;
    this.#tell({ kind: "change", change: { kind: "set-clock", ...setting }, author: "orrery" });
  }

  async #step(stimulus: ServerStimulus): Promise<Answer | undefined> {
    const segment = this.#segment;
    if (segment === null) throw new Unavailable(this.#problem ?? "");
    const { facts, effects } = this.#record(segment, stimulus);
    const mustPersist = effects[0]?.mustPersist ?? facts.length > 0;
    const persisted = mustPersist || this.#storage.isShared ? this.#persist(segment) : null;
    const countsHosts = stimulus.kind === "tick" || stimulus.kind === "change";
    this.#work +=
      1 +
      facts.length / FACTS_PER_CHECK +
      (countsHosts ? hostCount(this.state) / HOSTS_PER_CHECK : 0);
    this.#turnFileIfDue();
    if (persisted !== null && !(await persisted)) throw new Unavailable(this.#problem ?? "");
    for (const fact of facts) this.facts.next(fact);
    return effects[0]?.answer;
  }

  #record(segment: Segment, stimulus: ServerStimulus) {
    try {
      const now = this.now();
      const outcome = stepInPlace(updateServer, this.state, stimulus, now);
      segment.add(now, stimulus, outcome);
      return outcome;
    } catch (error) {
      // A defect may have left half a step in the state. The stimulus is not in the log, so it cannot break the next start.
      this.#rollBack(segment, error);
      throw error;
    }
  }

  #persist(segment: Segment): Promise<boolean> {
    const loads = this.#loads;
    return segment.persist().catch((error) => {
      // The log may have begun a new file meanwhile. All files of a term share one connection, so the new file has failed too.
      const isSameTerm = this.#storage.isShared && loads === this.#loads;
      this.#rollBack(isSameTerm ? (this.#segment ?? segment) : segment, error);
      return false;
    });
  }

  /** A step for which nobody waits. */
  #tell(stimulus: ServerStimulus): void {
    // `#rollBack` has reported a failure.
    this.#step(stimulus).catch(() => {});
  }

  #tick(): void {
    this.#tell({ kind: "tick" });
  }

  #keepUp(): void {
    if (this.#segment === null) {
      this.#recovering ??= this.#recover().finally(() => {
        this.#recovering = null;
      });
      return;
    }
    void this.#persist(this.#segment);
    this.#correctClock();
    this.#turnFileIfDue();
  }

  async #recover(): Promise<void> {
    // A snapshot of the last term must not land in the next one.
    await this.#saving;
    if (!this.#isLoaded) await this.#reload();
    if (this.#isLoaded) await this.#serve();
  }

  async #reload(): Promise<void> {
    try {
      const archive = await this.#claim().catch((error) => {
        if (!this.#storage.isShared) throw error;
        this.#refuseAll(error);
      });
      if (archive !== undefined) this.#load(archive);
    } catch (error) {
      this.#stopTimers();
      this.#options.onLost(error);
    }
  }

  #beginFile(): boolean {
    try {
      if (this.#problem !== null) this.#storage.probe();
      this.#segment = new Segment(this.#storage, this.#position, this.#mustPause);
    } catch (error) {
      this.#refuseAll(error);
      return false;
    }
    if (this.#problem !== null)
      this.#options.warn(
        this.#storage.isShared ? "This process serves now." : "The log can be written again.",
      );
    this.#problem = null;
    return true;
  }

  #turnFileIfDue(): void {
    const { snapshotAfter = SNAPSHOT_AFTER } = this.#options;
    if (this.#work >= snapshotAfter && this.#saving === null && this.#endFile()) this.#beginFile();
  }

  /** Completes the open file, and begins to write the snapshot that follows it. */
  #endFile(): boolean {
    const segment = this.#segment;
    if (segment === null) return false;
    const { state, file } = this.#position;
    try {
      const seq = segment.end();
      this.#position = { state, seq, at: this.now(), file: file + 1, end: null, untold: null };
    } catch (error) {
      this.#rollBack(segment, error);
      return false;
    }
    this.#segment = null;
    this.#saveSnapshot();
    return true;
  }

  #saveSnapshot(): void {
    const { keepBytes, warn } = this.#options;
    const { file } = this.#position;
    this.#work = 0;
    this.#saving = packSnapshot(encodeSnapshot(this.#position))
      .then((bytes) => this.#storage.put("snapshots", file, bytes))
      .then(() => prune(this.#storage, keepBytes))
      .catch((error) => {
        warn(
          `Cannot save snapshot ${file} in ${this.#storage.name}: ${reasonOf(error)}. Nothing is lost, but the next start takes longer.`,
        );
      })
      .finally(() => {
        this.#saving = null;
      });
  }

  #rollBack(segment: Segment, error: unknown): void {
    if (segment !== this.#segment) return;
    this.#segment = null;
    this.#isLoaded = false;
    segment.abandon();
    this.#refuseAll(error);
    // The interface goes on showing the state of a folder, so that must be the stored one at once.
    if (this.#storage.isShared) this.#serves.next(false);
    else void this.#reload();
  }

  #refuseAll(error: unknown): void {
    const before = this.#problem;
    if (this.#storage.isShared) this.#problem = `This process is a standby: ${reasonOf(error)}.`;
    else
      this.#problem ??= `The log cannot be written: ${reasonOf(error)}. Grants and changes are refused until it can.`;
    if (this.#problem !== before) this.#options.warn(this.#problem);
  }
}
