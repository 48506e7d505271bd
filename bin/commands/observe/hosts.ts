import type { Subscription } from "rxjs";
import type { LiveWorld, Rederiver } from "../../../adapters/live/index.js";
import { printableJson } from "../../../adapters/terminal/index.js";
import { pollHosts } from "../../../adapters/twin/observe/index.js";
import { HostRecorder, readAll } from "../../../adapters/twin/status/index.js";
import { MILLISECOND, MINUTE } from "../../../core/kernel/index.js";
import type { ClusterFact, StatusFact } from "../../../core/operate/status/index.js";
import {
  counted,
  factSentence,
  HostNames,
  isMinorFact,
  printable,
} from "../../../core/view/index.js";
import { readHosts } from "../../flags/hosts.js";
import { readDurationFlag, refuse } from "../../flags/live.js";
import { type LookFlags, readLook } from "../../flags/look.js";

export interface ObserveHostsFlags extends LookFlags {
  readonly hosts?: string;
  readonly every?: string;
  readonly json?: boolean;
}

/** The hosts of `orrery observe`, after their first look. */
export interface ObservedHosts {
  readonly names: readonly string[];
  /** Records the first look and all later ones, until `close`. `past`: the recording that is continued. */
  start(world: LiveWorld, past: Rederiver | undefined): void;
  close(): Promise<void>;
}

/** One look costs this computer about 10 ms, so more hosts are looked at less often. */
const [EVERY_MIN_MS, EVERY_PER_HOST_MS] = [2_000, 50];

/** Looks at the hosts once; null without `--hosts`. @throws FlagError, also if no host answers */
export async function observeHosts(flags: ObserveHostsFlags): Promise<ObservedHosts | null> {
  if (flags.hosts === undefined) return null;
  const { options, connectMs, parallel } = readLook(flags);
  const { hosts, shellOf } = readHosts({ ...flags, hosts: flags.hosts }, connectMs);
  const every =
    flags.every === undefined
      ? Math.max(EVERY_MIN_MS, hosts.length * EVERY_PER_HOST_MS) * MILLISECOND
      : readDurationFlag("--every", flags.every);
  const reached = hosts.map((host) => ({ name: host.name, shell: shellOf(host, true) }));
  let polling: Subscription | undefined;
  const close = async (): Promise<void> => {
    polling?.unsubscribe();
    await Promise.all(reached.map(({ shell }) => shell.close()));
  };
  const beganMs = performance.now();
  const first = await readAll(reached, parallel, options);
  const errors = first.flatMap((one) => (one.status === null ? `${one.name}: ${one.error}` : []));
  if (errors.length === first.length) {
    await close();
    refuse(
      "E_CONNECT",
      "--hosts",
      printable(errors[0] ?? ""),
      "a host that answers",
      "Try orrery status",
    );
  }
  const names = hosts.map(({ name }) => name);
  return {
    names,
    close,
    start(world, past) {
      const { clock } = world;
      const gapFrom = 2 * (every + (options.timeoutMs ?? 0) * MILLISECOND) + MINUTE;
      const print = printer(flags);
      const recorder = new HostRecorder(world, names, { past, gapFrom, heard: print.fact });
      const began = clock.now() - Math.round((performance.now() - beganMs) * MILLISECOND);
      for (const reading of first) recorder.saw(reading, began);
      console.error(
        `${first.length - errors.length} of ${counted(first.length, "host")} answered; watching for changes`,
      );
      print.begin();
      polling = pollHosts(reached, recorder, { ...options, every, clock });
    },
  };
}

/** Kinds that come with every boot, beside one that says more. */
const REPEATED: readonly string[] = ["etcd.member-added", "update.slots"];

/** Prints facts: with --json all of them to standard output, and the news after the first look to standard error. */
function printer({ json = false }: ObserveHostsFlags) {
  const names = new HostNames();
  let hasBegun = false;
  return {
    begin: (): void => {
      hasBegun = true;
    },
    fact: (host: string, fact: StatusFact | ClusterFact): void => {
      const { kind, within: _, ...data } = fact;
      const told = { kind, host, data };
      names.learnFrom({ ...told, type: "fact", seq: 0, at: 0 });
      if (json) console.log(printableJson(JSON.stringify(host === "" ? fact : { host, ...fact })));
      const isNews = hasBegun ? !REPEATED.includes(kind) : kind === "status.missing";
      if (isNews && !isMinorFact(told, names)) {
        console.error(`${new Date().toISOString().slice(11, 19)} ${factSentence(told, names)}`);
      }
    },
  };
}
