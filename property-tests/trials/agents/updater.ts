import {
  createGenerator,
  DAY,
  type Generator,
  MINUTE,
  nextBelow,
  pick,
} from "../../../core/kernel/index.js";
import { Difference, differenceIn } from "../../../core/selfcheck/trials/index.js";
import { bottlerocket, installedSlots } from "../../../core/update/index.js";

const [OLD, NEW, NEWEST] = ["1.0.0", "2.0.0", "3.0.0"];
const STEPS = 60;
const IMAGE_BYTES = 1000;

/** Attempts of the repository's client. */
const TRANSFERS = 4;

const COMMANDS = ["refresh", "prepare", "prepare", "activate", "deactivate", "reboot"] as const;

type Effect = bottlerocket.UpdaterEffect;
type Outcome = bottlerocket.CommandError | null;

/**
 * Gives Bottlerocket's updater commands in any order, while manifests change and downloads and writes fail. Returns the
 * first wrong result or boot flag; null if there is none.
 */
export function tryUpdater(seed: number): string | null {
  return differenceIn(() => new Trial(createGenerator(seed, "bottlerocket")).run());
}

class Trial {
  readonly #g: Generator;
  readonly #state = bottlerocket.bottlerocketUpdater.create({
    settings: {
      variant: "k8s",
      arch: "x86_64",
      seed: 100,
      versionLock: "latest",
      ignoreWaves: false,
    },
    epoch: 0,
    checkInterval: MINUTE,
    automatic: false,
    imageBytes: IMAGE_BYTES,
    slots: bottlerocket.BOTTLEROCKET_SLOTS,
  });
  /** The disk. USR-A runs. */
  readonly #slots = installedSlots(OLD);
  #phase: bottlerocket.UpdaterPhase = "idle";
  #boot = 0;
  #calls = 0;
  /** The effects of the last step. */
  #effects: readonly Effect[] = [];

  constructor(g: Generator) {
    this.#g = g;
  }

  run(): void {
    this.#start(true);
    for (let i = 0; i < STEPS; i++) {
      if (nextBelow(this.#g, 12) > 0) this.#command(pick(this.#g, COMMANDS));
      else this.#start(this.#phase !== "ready" && nextBelow(this.#g, 2) === 0);
      const { "USR-A": running, "USR-B": other } = this.#slots;
      const bootsNew = other.priority > running.priority && other.tries > 0 && !other.successful;
      if (bootsNew === (this.#phase === "ready") && running.priority > 0 && running.successful)
        continue;
      throw new Difference(
        `an update is ${this.#phase}, but the slots are ${JSON.stringify(this.#slots)}`,
      );
    }
  }

  #start(hasRebooted: boolean): void {
    if (hasRebooted) {
      this.#boot++;
      this.#phase = "idle";
    }
    this.#tell({ kind: "start", running: "USR-A", slots: this.#slots, bootId: String(this.#boot) });
  }

  #command(command: bottlerocket.UpdaterCommand): void {
    const phase = this.#phase;
    const id = ++this.#calls;
    this.#tell({ kind: "command", id, command });
    const expected = this.#follow(command);
    const result = this.#effects.find(
      (effect) => effect.kind === "command-result" && effect.id === id,
    );
    const found = result?.kind === "command-result" ? result.error : "no result";
    const reboots = this.#effects.some(({ kind }) => kind === "reboot");
    if (found === expected && reboots === (command === "reboot" && expected === null)) return;
    throw new Difference(
      `${command} of an update that is ${phase} ends with ${found ?? "success"}, not ${expected ?? "success"}`,
    );
  }

  /** Answers what a command asks for. Returns how it must end. */
  #follow(command: bottlerocket.UpdaterCommand): Outcome {
    const phase = this.#phase;
    switch (command) {
      case "refresh": {
        const offer = this.#sendManifest();
        if (offer === null) return "no-manifest";
        if (phase === "idle" || phase === "available")
          this.#phase = offer.version === null ? "idle" : "available";
        return null;
      }
      case "prepare":
        return phase === "available" || phase === "staged" ? this.#prepare() : "not-allowed";
      case "activate":
        if (phase !== "staged") return "not-allowed";
        if (!this.#slots["USR-B"].complete) return "no-image";
        this.#phase = "ready";
        return null;
      case "deactivate":
        if (phase === "ready") this.#phase = "staged";
        return phase === "ready" ? null : "not-allowed";
      default:
        return phase === "ready" ? null : "not-allowed";
    }
  }

  #prepare(): Outcome {
    const offer = this.#sendManifest();
    if (offer === null) return "no-manifest";
    if (offer.version !== null) {
      if (!offer.migrates) return "no-migration";
      // The old image is given up, even if no byte of the new one arrives.
      this.#slots["USR-B"].complete = false;
      if (!this.#download()) return "download-failed";
      const { id, version } = this.#expect("slot-write");
      if (version !== offer.version)
        throw new Difference(`the updater writes ${version}, not ${offer.version}`);
      const isGood = nextBelow(this.#g, 5) > 0;
      this.#slots["USR-B"].complete = isGood;
      this.#tell({ kind: "slot-written", id, verdict: isGood ? "good" : "bad-root-hash" });
      if (!isGood) return "write-failed";
    }
    this.#phase = "staged";
    return null;
  }

  /** Returns whether the image has arrived. */
  #download(): boolean {
    const failures = pick(this.#g, [0, 0, 1, TRANSFERS - 1, TRANSFERS]);
    for (let transfer = 0; transfer < TRANSFERS; transfer++) {
      if (transfer > 0) this.#tell({ kind: "timer", timer: this.#expect("arm-timer").timer });
      const { id, offsetBytes } = this.#expect("download");
      if (offsetBytes !== transfer)
        throw new Difference(`a download goes on at byte ${offsetBytes}, not ${transfer}`);
      this.#interrupt();
      if (transfer === failures) {
        const isGood = nextBelow(this.#g, 6) > 0;
        this.#tell({ kind: "download-done", id, verdict: isGood ? "good" : "hash-mismatch" });
        return isGood;
      }
      this.#tell({ kind: "download-progress", id, receivedBytes: transfer + 1 });
      this.#tell({ kind: "download-failed", id });
    }
    return false;
  }

  /** Neither a command nor the periodic check may disturb a task. */
  #interrupt(): void {
    this.#tell({
      kind: "command",
      id: ++this.#calls,
      command: pick(this.#g, ["refresh", "activate"]),
    });
    if (this.#expect("command-result").error !== "busy")
      throw new Difference("a busy updater takes a command");
    this.#tell({ kind: "timer", timer: "check" });
    if (this.#effects.length !== 1)
      throw new Difference("a check of a busy updater is not just postponed");
  }

  /** Sends a manifest, or none. Returns the version that the host must choose from it. */
  #sendManifest(): { readonly version: string | null; readonly migrates: boolean } | null {
    const g = this.#g;
    const { id } = this.#expect("manifest-request");
    if (nextBelow(g, 8) === 0) {
      this.#tell({ kind: "manifest", id, manifest: null });
      return null;
    }
    const maxVersion = pick(g, [OLD, NEW, NEWEST, NEWEST, NEWEST]);
    const [isEarly, migrates] = [nextBelow(g, 3) === 0, nextBelow(g, 8) > 0];
    this.#tell({ kind: "manifest", id, manifest: manifestOf(maxVersion, isEarly, migrates) });
    if (maxVersion === OLD) return { version: null, migrates };
    return { version: isEarly ? NEW : maxVersion, migrates };
  }

  #expect<Kind extends Effect["kind"]>(kind: Kind): Extract<Effect, { readonly kind: Kind }> {
    const isWanted = (effect: Effect): effect is Extract<Effect, { readonly kind: Kind }> =>
      effect.kind === kind;
    const effect = this.#effects.findLast(isWanted);
    if (effect === undefined) throw new Difference(`the updater goes on without a ${kind}`);
    return effect;
  }

  #tell(stimulus: bottlerocket.UpdaterStimulus): void {
    const effects: Effect[] = [];
    bottlerocket.bottlerocketUpdater.step(this.#state, stimulus, 0, { facts: [], effects });
    this.#effects = effects;
    for (const effect of effects) {
      if (effect.kind === "slot-flags") {
        for (const { slot, ...flags } of effect.changes) Object.assign(this.#slots[slot], flags);
      } else if (effect.kind === "slot-write") {
        const { priority, tries } = this.#slots[effect.slot];
        if (priority + tries > 0)
          throw new Difference(`the updater writes to ${effect.slot}, which can boot`);
      }
    }
  }
}

/** @param isEarly - whether the host's wave of the newest version has not begun yet */
function manifestOf(
  maxVersion: string,
  isEarly: boolean,
  migrates: boolean,
): bottlerocket.Manifest {
  const update = (version: string, variant = "k8s"): bottlerocket.Update => ({
    variant,
    arch: "x86_64",
    version,
    maxVersion,
    waves: version === NEWEST && isEarly ? [{ seed: 0, at: bottlerocket.instantOf(DAY) }] : [],
    images: { boot: "boot", root: "root", hash: "hash" },
  });
  const steps = [
    { from: OLD, to: NEW, run: [] },
    { from: NEW, to: NEWEST, run: [] },
  ];
  return {
    updates: [update(NEW), update("2.5.0", "ecs"), update(NEWEST), update(OLD)],
    migrations: migrates ? steps : [],
  };
}
