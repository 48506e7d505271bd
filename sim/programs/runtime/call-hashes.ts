import { formatTime } from "../../../core/view/index.js";
import { type Site, tellingFrames } from "./frames.js";

interface Caller {
  readonly host: string;
  readonly run: { readonly at: number };
  siteOfCall(): Site;
}

/** A running hash for each system call of native programs. No log has them, because they fit only one machine. */
export class CallHashes {
  readonly values: number[] = [];
  /** The first call that is not as expected, with its stack. */
  difference: string | undefined;

  /**
   * @param expected - the values of an earlier run, which may have ended sooner
   * @param before - the time from which calls are left out
   */
  constructor(
    private readonly expected: readonly number[] = [],
    private readonly before: number = Infinity,
  ) {}

  add(hash: number, caller: Caller, call: string): void {
    if (caller.run.at >= this.before) return;
    const expected = this.expected[this.values.length] ?? hash;
    this.values.push(hash);
    if (expected === hash || this.difference !== undefined) return;
    const frames = tellingFrames(caller.siteOfCall()).join(" < ");
    this.difference = `${formatTime(caller.run.at)}  ${caller.host}  ${call}${frames && ` at ${frames}`}`;
  }
}
