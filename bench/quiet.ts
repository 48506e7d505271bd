import { mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { measureOrrery } from "./process.js";
import { figure, print } from "./report.js";

/** A rollout on the hosts that `orrery init --os coreos` writes. */
interface LongRun {
  readonly hosts: number;
  readonly duration?: string;
  readonly quietTime?: "simulate";
  /** Whether the last host is cut off from all others after five minutes. */
  readonly isCut?: true;
}

const RUNS: Readonly<Record<string, LongRun>> = {
  "5 hosts for 6 h, with every heartbeat": { hosts: 5, duration: "6h", quietTime: "simulate" },
  "5 hosts for a week": { hosts: 5 },
  "100 hosts for a week": { hosts: 100 },
  "1,000 hosts for a week": { hosts: 1_000 },
  "the same with one worker cut off": { hosts: 1_000, isCut: true },
};

/** Measures `orrery run` of long rollouts as a user starts it, with a log and a report. */
export function benchQuiet(): void {
  console.log("quiet: orrery run --out of a rollout to 8 hosts an hour, in CPU time");
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-quiet-"));
  const [file, log] = [join(folder.path, "week.yaml"), join(folder.path, "week.orlog")];
  for (const [name, run] of Object.entries(RUNS)) {
    writeScenario(folder.path, file, run);
    const words = ["run", file, "--out", log, "--overwrite", "--quiet"];
    const { megabytes, out, seconds } = measureOrrery(folder.path, ...words);
    const events = Number(/([\d,]+) events/.exec(out)?.[1]?.replaceAll(",", ""));
    const size = Math.round(statSync(log).size / 1e6);
    print(
      name,
      `${seconds.toFixed(1)} s, ${megabytes} MB; ${figure(events)} events, ${size} MB of log`,
    );
  }
}

function writeScenario(folder: string, file: string, run: LongRun): void {
  const { duration = "168h", hosts, isCut, quietTime = "skip" } = run;
  const choices = `--os coreos --host-count ${hosts} --members 5 --fault none --yes --overwrite`;
  measureOrrery(folder, "init", file, ...choices.split(" "));
  const first = parse(readFileSync(file, "utf8")) as {
    readonly update: object;
    readonly timeline: readonly { readonly do: string }[];
  };
  const names = Array.from({ length: hosts }, (_, i) => `node-${i + 1}`);
  const cut = { at: "5m", do: "partition", between: [names.slice(-1), names.slice(0, -1)] };
  const [start, publish] = first.timeline.filter((each) => each.do !== "attempt-update");
  const scenario = {
    ...first,
    duration,
    quiet_time: quietTime,
    update: { ...first.update, max_updates_per_period: 8, period: "1h" },
    timeline: [start, ...(isCut ? [cut] : []), publish],
    expect: [
      { quorum: "held", during: "5m.." },
      { unit: "web@*.service", active: 2, at: duration },
      { hosts_on: "1010.0.0", count: isCut ? hosts - 1 : hosts, at: duration },
    ],
  };
  writeFileSync(file, stringify(scenario));
}
