import {
  chance,
  createGenerator,
  type Generator,
  HOUR,
  MINUTE,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../../core/kernel/index.js";
import { Disk, PayloadRules } from "../../../core/selfcheck/checks/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import {
  installedSlots,
  type OmahaEvent,
  type OmahaManifest,
  type OmahaReply,
  type OmahaUpdateCheck,
  type SlotName,
  type SlotVariant,
  type UpdateEffect,
  type UpdateFact,
  type UpdateStimulus,
  updateEngine,
} from "../../../core/update/index.js";

/** Checks for updates in one trial. */
const CHECKS = 25;

const HALF = 500_000;
const RARELY = 100_000;

/** Flags in reported codes: another server than the vendor's, and a download that was resumed. */
const OTHER_SERVER = 2 ** 28;
const RESUMED = 2 ** 30;

const PAYLOAD_CODES = { "hash-mismatch": 10, "size-mismatch": 11, "bad-signature": 12 } as const;
const WRITE_CODES = { "bad-root-hash": 15, "bad-kernel-hash": 16, "postinst-failed": 5 } as const;

const SIZE = 1000;

/**
 * Runs an update_engine of its own through updates in which everything can fail: the service replies with errors,
 * payloads and slots are corrupt, there are several addresses, and operators cancel updates. The simulator has none of
 * that. Returns the first difference from the rules; null if there is none.
 */
export function tryEngine(seed: number): string | null {
  return differenceIn(() => {
    const trial = new Trial(createGenerator(seed, "update_engine"), seed);
    for (let i = 0; i < CHECKS; i++) trial.check();
  });
}

class Trial {
  readonly #g: Generator;
  readonly #state: ReturnType<typeof updateEngine.create>;
  readonly #variant: SlotVariant;
  readonly #isOfficial: boolean;
  readonly #detectsRollbacks: boolean;
  readonly #disk = new Disk("1.0.0");
  readonly #payload = new PayloadRules();
  #now: Micros = HOUR;
  #boot = 1;
  #running: SlotName = "USR-A";
  #version = "1.0.0";
  /** The running slot was marked good in this boot. */
  #isGood = false;
  /** The version that the next check reports as the one before. */
  #previous = "0.0.0.0";
  /** Middle of the last interval between two checks, in seconds. */
  #interval = 7 * 60;
  #resumes = 0;
  /** The first bytes of the current update have reached the slot. */
  #isWriting = false;
  #facts: readonly UpdateFact[] = [];
  #effects: readonly UpdateEffect[] = [];

  constructor(g: Generator, seed: number) {
    this.#g = g;
    this.#variant = {
      tries: pick(g, [1, 3, 6]),
      markGoodDelay: 45 * SECOND,
      invalidateBeforeWrite: chance(g, HALF),
      watchdog: null,
    };
    this.#isOfficial = chance(g, HALF);
    this.#detectsRollbacks = chance(g, HALF);
    this.#state = updateEngine.create({
      appId: "os",
      machineId: "host",
      track: "stable",
      enabled: true,
      officialServer: this.#isOfficial,
      rollbackDetection: this.#detectsRollbacks,
      slots: this.#variant,
      seed,
    });
    this.#start();
  }

  /** One check for updates, with everything that follows from it. */
  check(): void {
    const g = this.#g;
    this.#tell({ kind: "timer", timer: "check" });
    if (!this.#isGood) this.#disk.markGood(this.#running);
    this.#isGood = true;
    this.#sameSlots();
    const { ping, updateCheck, version } = this.#request();
    this.#same("the version of a check", version, this.#version);
    this.#same("a check", ping && updateCheck, true);
    this.#sameEvent(this.#bootEvent());
    this.#previous = "";
    switch (nextBelow(g, 8)) {
      case 0:
        this.#fail(2000, { ok: false, status: null }, 0);
        return;
      case 1: {
        const status = pick(g, [404, 500, 503]);
        const isBusy = status !== 404;
        this.#fail(2000 + status, { ok: false, status }, isBusy ? 2 * this.#interval : 0);
        return;
      }
      case 2: {
        const poll = pick(g, [null, 60, 7_200, 100_000]);
        this.#reply({ status: "noupdate" }, poll);
        this.#scheduled(poll ?? 0);
        return;
      }
      case 3:
        this.#fail(34, replyOf({ status: "error-internal" }, null), 0);
        return;
      default:
        this.#update(this.#manifest());
    }
  }

  #update(manifest: OmahaManifest): void {
    this.#payload.offer(manifest);
    const mustWait = this.#payload.mustWait(manifest, this.#now);
    this.#reply({ status: "ok", manifest }, null);
    const isDeferred = this.#facts.some(({ kind }) => kind === "update.failed");
    this.#same("an update that has to wait", isDeferred, mustWait ?? isDeferred);
    this.#resumes = 0;
    if (isDeferred) {
      this.#failed(40, 0);
      return;
    }
    this.#sameReport({ type: 13, result: 1 });
    this.#reply(null, null);
    if (!this.#download(manifest)) return;
    this.#sameReport({ type: 14, result: 1 });
    this.#reply(null, null);
    const verdict = pick(this.#g, ["good", "good", ...keysOf(WRITE_CODES)] as const);
    const { id, slot, step } = this.#effect("slot-write");
    this.#same("the slot that is written", slot === this.#running, false);
    this.#same("the end of a write", step, "finish");
    this.#tell({ kind: "slot-written", id, verdict });
    if (verdict !== "good") {
      this.#failed(WRITE_CODES[verdict], 0);
      return;
    }
    this.#checkUnproven();
    this.#disk.install(this.#running, this.#variant.tries);
    this.#sameSlots();
    this.#previous = this.#version;
    this.#sameReport({ type: 3, result: 1 });
    this.#reply(null, null);
    this.#scheduled(0);
    this.#waitForReboot();
  }

  /** The power can fail after any write of the partition table, so none may leave the new image marked good. */
  #checkUnproven(): void {
    const changes = this.#effects.flatMap((each) =>
      each.kind === "slot-flags" ? each.changes : [],
    );
    if (!changes.some(({ slot, successful }) => successful && slot !== this.#running)) return;
    throw new Difference("a write of the partition table leaves a new image marked good");
  }

  /** Returns whether the payload is complete and good. */
  #download(manifest: OmahaManifest): boolean {
    const g = this.#g;
    const breaks = chance(g, HALF) ? nextBelow(g, 4) : chance(g, HALF / 2) ? 21 : 0;
    let received = 0;
    this.#isWriting = false;
    for (let i = 0; ; i++) {
      const { id, offsetBytes, sizeBytes, url } = this.#effect("download");
      this.#same("the address", url, manifest.urls[this.#payload.address]);
      this.#same("where a download goes on", offsetBytes, received);
      this.#same("the size", sizeBytes, SIZE);
      if (chance(g, HALF) && received < SIZE / 2) {
        received += 1 + nextBelow(g, 20);
        this.#tell({ kind: "download-progress", id, receivedBytes: received });
        this.#bytes(manifest);
      }
      if (chance(g, RARELY / 4)) {
        // A restart forgets the update.
        this.#start();
        return false;
      }
      if (i === breaks) return this.#downloaded(manifest, id);
      this.#tell({ kind: "download-failed", id });
      if (i === 20) break;
      this.#same("the pause of a download", this.#delay("download-resume"), 20 * SECOND);
      this.#resumes += 1;
      this.#now += 20 * SECOND;
      this.#tell({ kind: "timer", timer: "download-resume" });
    }
    this.#payload.broke(manifest, this.#now);
    this.#failed(9, 0);
    return false;
  }

  #downloaded(manifest: OmahaManifest, id: number): boolean {
    const verdict = pick(this.#g, ["good", "good", "good", ...keysOf(PAYLOAD_CODES)] as const);
    this.#tell({ kind: "download-done", id, verdict });
    this.#bytes(manifest);
    if (verdict === "good") {
      this.#payload.complete(manifest, this.#now);
      return true;
    }
    this.#payload.isBad(manifest, this.#now);
    this.#failed(PAYLOAD_CODES[verdict], 0);
    return false;
  }

  /** The first bytes have reached the slot. */
  #bytes({ version }: OmahaManifest): void {
    this.#payload.received();
    const begins = this.#effects.filter(({ kind }) => kind === "slot-write").length;
    this.#same("the number of writes that begin", begins, this.#isWriting ? 0 : 1);
    this.#isWriting = true;
    if (this.#variant.invalidateBeforeWrite) this.#disk.clear(this.#running);
    this.#disk.beginWrite(this.#running, version);
    this.#sameSlots();
  }

  /** The installed update waits. Then the host reboots, into either slot, or an operator cancels the update. */
  #waitForReboot(): void {
    const g = this.#g;
    if (chance(g, HALF)) {
      this.#tell({ kind: "timer", timer: "check" });
      const { events, ping, updateCheck } = this.#request();
      this.#same("a ping", ping && !updateCheck && events.length === 0, true);
      this.#reply(null, null);
      this.#scheduled(0);
    }
    if (chance(g, HALF)) this.#start("UPDATED_NEED_REBOOT");
    if (chance(g, RARELY)) {
      this.#tell({ kind: "reset-status" });
      this.#sameStatus("IDLE");
      return;
    }
    for (let tries = nextBelow(g, this.#variant.tries + 1) + 1; tries > 0; tries--) {
      const loaded = this.#disk.boot();
      if (loaded === null) throw new Difference("no slot can boot");
      this.#running = loaded.slot;
      this.#version = loaded.version ?? "";
    }
    this.#boot += 1;
    this.#start();
  }

  #start(status: "IDLE" | "UPDATED_NEED_REBOOT" = "IDLE"): void {
    this.#isGood = false;
    const slots = installedSlots("");
    for (const { name, ...slot } of this.#disk.view()) Object.assign(slots[name], slot);
    this.#tell({ kind: "start", running: this.#running, slots, bootId: String(this.#boot) });
    this.#sameStatus(status);
    this.#same("the time to mark a slot good", this.#delay("mark-good"), 45 * SECOND);
    this.#interval = 7 * 60;
    this.#between(this.#delay("check"), 2 * MINUTE, 12 * MINUTE);
  }

  /** update_engine gets a reply that it can't use. */
  #fail(code: number, reply: OmahaReply, interval: number): void {
    this.#answer(reply);
    this.#resumes = 0;
    this.#failed(code, interval);
  }

  /** An update has failed: the host reports it, and checks again later. */
  #failed(code: number, interval: number): void {
    const fact = this.#facts.find(({ kind }) => kind === "update.failed");
    this.#same("the code", fact?.kind === "update.failed" ? fact.code : null, code);
    const flags = (this.#isOfficial ? 0 : OTHER_SERVER) + (this.#resumes > 0 ? RESUMED : 0);
    const result = code === 40 ? 9 : 0;
    this.#sameReport({ type: 3, result, errorCode: code + flags });
    this.#reply(null, null);
    this.#sameStatus("IDLE");
    this.#scheduled(interval);
  }

  /**
   * The next check is scheduled: after 40 to 50 minutes, unless the service is busy or wants another interval, which is
   * at most four hours, more or less by half of it.
   */
  #scheduled(wanted: number): void {
    const interval = Math.min(wanted, 4 * 3600);
    const isRegular = interval < 45 * 60;
    this.#interval = isRegular ? 45 * 60 : interval;
    const fuzz = isRegular ? 5 * 60 : Math.ceil(interval / 2);
    const delay = this.#delay("check");
    this.#between(delay, (this.#interval - fuzz) * SECOND, (this.#interval + fuzz) * SECOND);
    this.#now += delay + (chance(this.#g, RARELY) ? nextBelow(this.#g, 20 * 24) * HOUR : 0);
  }

  #bootEvent(): OmahaEvent {
    const previousVersion = this.#previous;
    if (this.#detectsRollbacks && previousVersion === this.#version) {
      return { type: 3, result: 0, errorCode: 44, previousVersion };
    }
    return { type: 3, result: 2, previousVersion };
  }

  #manifest(): OmahaManifest {
    const g = this.#g;
    const version = pick(g, ["2.0.0", "2.0.0", "3.0.0"]);
    return {
      version,
      urls: ["http://a.invalid/", "http://b.invalid/"].slice(nextBelow(g, 2)),
      packageName: "update.gz",
      sizeBytes: SIZE,
      sha256: version,
      isDelta: chance(g, RARELY),
      disablePayloadBackoff: version === "3.0.0",
      maxFailureCountPerUrl: chance(g, HALF) ? 1 : null,
    };
  }

  #tell(stimulus: UpdateStimulus): void {
    const facts: UpdateFact[] = [];
    const effects: UpdateEffect[] = [];
    updateEngine.step(this.#state, stimulus, this.#now, { facts, effects });
    this.#facts = facts;
    this.#effects = effects;
  }

  #reply(updateCheck: OmahaUpdateCheck | null, poll: number | null): void {
    this.#answer(replyOf(updateCheck, poll));
  }

  #answer(reply: OmahaReply): void {
    this.#tell({ kind: "omaha-reply", id: this.#effect("omaha").id, reply });
  }

  #request() {
    return this.#effect("omaha").request;
  }

  /** Returns the only effect of a kind in the last step, apart from the first bytes of a write. */
  #effect<Kind extends UpdateEffect["kind"]>(kind: Kind): Extract<UpdateEffect, { kind: Kind }> {
    const found = this.#effects.filter(
      (effect): effect is Extract<UpdateEffect, { kind: Kind }> => effect.kind === kind,
    );
    const [effect] = found;
    if (effect === undefined || found.length > 1) {
      throw new Difference(`${found.length} times ${kind} in ${this.#state.status}`);
    }
    return effect;
  }

  #delay(timer: string): Micros {
    for (const effect of this.#effects) {
      if (effect.kind === "arm-timer" && effect.timer === timer) return effect.delay;
    }
    throw new Difference(`${timer} is not scheduled in ${this.#state.status}`);
  }

  #between(delay: Micros, low: Micros, high: Micros): void {
    if (delay >= low && delay <= high) return;
    throw new Difference(
      `checks after ${delay / SECOND} s, not ${low / SECOND} to ${high / SECOND} s`,
    );
  }

  #same(what: string, found: unknown, expected: unknown): void {
    if (found !== expected) throw new Difference(`${what} is ${found}, not ${expected}`);
  }

  #sameStatus(expected: string): void {
    this.#same("the status", this.#state.status, expected);
  }

  /** Checks that an event is sent alone. */
  #sameReport(expected: OmahaEvent): void {
    const { ping, updateCheck } = this.#request();
    this.#same("a report with a check", ping || updateCheck, false);
    this.#sameEvent(expected);
  }

  #sameEvent(expected: OmahaEvent): void {
    const text = ({ type, result, errorCode, previousVersion }: OmahaEvent) =>
      [type, result, errorCode, previousVersion].join(" ");
    this.#same("an event", this.#request().events.map(text).join(), text(expected));
  }

  #sameSlots(): void {
    const fact = this.#facts.findLast(({ kind }) => kind === "update.slots");
    if (fact?.kind !== "update.slots") return;
    const difference = this.#disk.difference(fact.slots);
    if (difference !== null) throw new Difference(difference);
  }
}

function replyOf(updateCheck: OmahaUpdateCheck | null, poll: number | null): OmahaReply {
  const response = { appId: "os", appStatus: "ok", updateCheck, pollIntervalSeconds: poll };
  return { ok: true, response };
}

function keysOf<Key extends string>(codes: Readonly<Record<Key, number>>): readonly Key[] {
  return Object.keys(codes) as Key[];
}
