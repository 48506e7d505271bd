import { printable, textsOf } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { said } from "./host-facts.js";

/** What a host runs. The boots of one release on one host share this object, because a later one may reveal its version. */
export interface Release {
  /** Counts the releases of a host in the order in which its log shows them. */
  readonly order: number;
  version: string;
  kernel: string;
  /** The file that it was installed from. RAUC logs no version. */
  readonly bundle: string;
}

/** The best name that the logs have for a release; "" if they have none. */
export const nameOf = ({ version, bundle, kernel }: Release): string =>
  version || bundle || (kernel && `Linux ${kernel}`);

/** Names that tell two releases apart. */
export function namesOf(old: Release, next: Release): readonly [old: string, next: string] {
  const [one, other] = nameOf(old) === nameOf(next) ? [] : [nameOf(old), nameOf(next)];
  return [one || "the previous release", other || "the new release"];
}

/** Follows which release one host runs from boot to boot. */
export class Releases {
  readonly #all: Release[] = [];
  /** The slots that the log shows being written. */
  readonly #slots = new Map<string, Release>();
  readonly #first = this.#add("", "");
  /** What the next boot should run. */
  #next = this.#first;

  /**
   * Takes the end of a boot.
   *
   * @param installed - the version that it installed, "" if no line names that, or null
   */
  leave(up: LoggedFact, installed: string | null): void {
    if (installed !== null) {
      this.#next = this.#withVersion(installed) ?? this.#add(installed, said(up, "bundle"));
      for (const slot of textsOf(up.data, "written")) this.#slots.set(printable(slot), this.#next);
    }
    this.#next = this.#inSlot(said(up, "activated")) ?? this.#next;
  }

  /** Takes the `host.up` of a boot. `isAssumed`: only an earlier boot tells what it runs. */
  boot(up: LoggedFact): { release: Release; expected: Release; isAssumed: boolean } {
    const [version, kernel] = [said(up, "version"), said(up, "kernel")];
    const expected = this.#next;
    const fits = (one: Release): boolean =>
      (!version || !one.version || one.version === version) &&
      (!kernel || !one.kernel || one.kernel === kernel);
    const shown = this.#withVersion(version) ?? this.#inSlot(said(up, "bootedSlot"));
    const earlier = version ? undefined : this.#all.findLast((one) => one.kernel === kernel);
    const release = shown ?? (fits(expected) ? expected : (earlier ?? this.#add(version, "")));
    const hasOwnKernel = this.#all.every((one) => one === release || one.kernel !== kernel);
    release.version ||= version;
    release.kernel ||= kernel;
    this.#next = release;
    return { release, expected, isAssumed: !shown && !version && !(kernel && hasOwnKernel) };
  }

  #withVersion(version: string): Release | undefined {
    return version === "" ? undefined : this.#all.find((one) => one.version === version);
  }

  /** Of two slots, the one that no update has written still holds the first release. */
  #inSlot(slot: string): Release | undefined {
    if (slot === "" || this.#slots.size === 0) return undefined;
    return this.#slots.get(slot) ?? this.#first;
  }

  #add(version: string, bundle: string): Release {
    const release = { order: this.#all.length, version, kernel: "", bundle };
    this.#all.push(release);
    return release;
  }
}
