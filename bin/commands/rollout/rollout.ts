import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { type Command, Option } from "commander";
import { Subject } from "rxjs";
import { kubectlFor } from "../../../adapters/clients/kubernetes/index.js";
import {
  checklistOf,
  correctSteps,
  drainsDue,
  gather,
  isInTheWay,
} from "../../../adapters/twin/checklist/index.js";
import { DrivenHost, DrivenNodes, pinOf } from "../../../adapters/twin/steps/index.js";
import {
  fingerprint,
  type HostLook,
  preview,
  type RolloutConfig,
} from "../../../core/operate/rollout/index.js";
import { parseDriverPolicy, readText } from "../../../sim/scenario/index.js";
import { forLaterStart, rehearsedTimeOf } from "../../../sim/twin/index.js";
import {
  checkContext,
  checkStateDir,
  HOSTS_OPTION,
  type Hosts,
  type HostsFlags,
  hostsOptions,
  readHosts,
} from "../../flags/hosts.js";
import {
  acceptOrThrow,
  guarded,
  readCountFlag,
  readDurationFlag,
  readUrl,
  refuse,
} from "../../flags/live.js";
import { CommandWithShortHelp } from "../../flags/short-help.js";
import { isSimulated } from "../../flags/simulate.js";
import { type WebFlags, webOptions } from "../../flags/web.js";
import { isSample } from "../../input/samples.js";
import { declareOutputs } from "../../output/index.js";
import type { Ending } from "../../terminal/exit.js";
import { LOSS_CODES } from "../../terminal/interruption.js";
import { apply, openRolloutLog } from "./apply.js";
import { checkBack, wayBack } from "./back.js";
import { enforce, printChecklist, readAccepted } from "./checklist.js";
import { doubtedDrains, forecastDrains } from "./drains.js";
import { readDurations } from "./durations.js";
import { pinImage, readImage } from "./image.js";
import { Notifier } from "./notifier.js";
import { openPage, type RolloutPage } from "./page.js";
import { patchOf } from "./patch.js";
import { pendingOn, printPending, withUpToDate } from "./pending.js";
import { readSaved, saveRehearsal } from "./saved.js";
import { rehearseLive } from "./screen.js";
import { SHORT_HELP } from "./short-help.js";
import { RELEASES, type SimulatedFlags, simulateRollout } from "./simulated.js";
import { endingOf, printEnd, printJson, printRehearsal, printSteps } from "./text.js";
import { withoutUnreachable } from "./unreachable.js";

interface RolloutFlags extends HostsFlags, SimulatedFlags, WebFlags {
  readonly to?: string;
  readonly image?: string;
  readonly extension?: readonly string[];
  readonly accept?: string;
  readonly policy?: string;
  readonly context?: string;
  readonly apply?: boolean;
  readonly out: string;
  readonly retry?: boolean;
  readonly back?: boolean;
  readonly allowDowngrade?: boolean;
  readonly webhook?: string;
  readonly save?: string;
  readonly rehearsed?: string;
  readonly durations?: string;
  readonly rehearseRuns?: string;
  readonly rehearseFor?: string;
  readonly stateDir?: string;
  readonly timeout: string;
  readonly json?: boolean;
}

/** Up to this number, each host keeps an ssh process for the whole rollout. */
const SHARED_HOSTS_MAX = 50;

/** A longer timer of Node fires at once. */
const asTimerMs = (micros: number): number => Math.min(micros / 1_000, 2 ** 31 - 1);

/** `orrery rollout`: rehearses an OS update of real hosts, and carries it out. */
export function rolloutCommand(): Command {
  const command = declareOutputs(new CommandWithShortHelp("rollout", SHORT_HELP), {
    out: "recording",
    save: "rehearsal",
  })
    .description("rehearse an OS update of your hosts, and with --apply carry it out")
    .requiredOption(...HOSTS_OPTION)
    .option(
      "--to <version>",
      "release to install (default: patch as the policy says, and reboot hosts that need it)",
    )
    .option("--image <source>", "file to copy to each host, or a URL or image that hosts fetch")
    .option("--extension <files...>", "payloads of Flatcar's extensions, such as oem-qemu.gz")
    .option(
      "--policy <file>",
      "waves, window, health gates and halt rules (default: one at a time)",
    )
    .option(
      "--context <name>",
      "drain each host's node in this context of kubectl before its reboot",
    )
    .option("--back", "boot the previous release from each host's other slot; needs no image")
    .option("--allow-downgrade", "also install --to on hosts that run a newer release")
    .addOption(
      new Option(
        "--simulate [release]",
        "use simulated hosts, and connect to no real host. With --apply, the value chooses how the release behaves",
      )
        .choices(RELEASES)
        .preset("good"),
    )
    .option("--apply", "change the hosts")
    .option(
      "--accept <risks>",
      "continue despite these risks in the checklist: gates,drain,next-boot,unknown",
    )
    .option("-o, --out <file>", "log of --apply; an existing one is continued", "rollout.orlog")
    .option("--retry", "try again on hosts on which this release has failed")
    .option(
      "--durations <file>",
      "log of an earlier rollout, for the rehearsal (default: that of --out)",
    )
    .option("--rehearse-runs <n>", "runs with a good release (default: 10, or 3 for over 10 hosts)")
    .option(
      "--rehearse-for <duration>",
      "rehearse as much as fits into this time, instead of counting runs",
    )
    .option("--save <file>", "save what was rehearsed")
    .option("--overwrite", "let --save replace a file that Orrery did not write")
    .option(
      "--rehearsed <file>",
      "refuse unless the hosts, image and policy match this file from --save",
    )
    .option("--timeout <duration>", "time limit for reading the status of a host", "15s")
    .option(
      "--state-dir <path>",
      "folder on the hosts that all slots share (default: detected on each host)",
    )
    .addOption(
      new Option("--webhook <url>", "post to this URL when --apply ends or stalls").env(
        "ORRERY_WEBHOOK",
      ),
    )
    .option("--json", "print lines of JSON: the steps, then each fact");
  return hostsOptions(
    webOptions(command, "the progress of --apply"),
    "read all hosts, but change only these hosts and groups",
  )
    .addHelpText(
      "after",
      `
Without --apply, nothing is changed on any host. Hosts need SSH, and root or sudo without a password.

A host is healthy if it has the units, ports, routes and mounts that it had. Each group of the inventory keeps one
host in service, and its first host soaks for 10 minutes. A policy of one line patches each host before its reboot:

  install: apt-get update && apt-get -y dist-upgrade

With --context, your kubectl cordons and drains the node of each host through the eviction API, and uncordons it
when it is ready again. A node is not cordoned while its drain would hang. The rehearsal names those nodes.

^C finishes the hosts that have rebooted, and starts no others. So do SIGTERM, a closed terminal and a closed pipe.
A second ^C exits at once, and may leave a host out of service. To resume, run the same command on any computer.

RAUC, patches, plain reboots and the commands of a policy are tested on real hosts. Flatcar, rpm-ostree and bootc are not.

Exit codes:
  0  all hosts are done; without --apply, each code is that of the rehearsal
  1  halted: a host failed or is unreachable, or the quorum, a group or a drain blocked the rollout
  2  refused: invalid input, another driver or update agent, or hosts that differ from the rehearsal
  3  aborted in the web interface, or hosts are left out: by the waves, for a newer release, or by --accept unknown
  129, 130, 143  interrupted

Examples:
  orrery rollout --hosts sample:hosts --to 2.0.0 --simulate no-boot --apply
  orrery rollout --hosts hosts.txt --to 2 --image os-2.raucb --policy careful.yaml
  orrery rollout --hosts hosts.txt --to 2 --image os-2.raucb --policy careful.yaml --apply --out change.orlog
  orrery rollout --hosts hosts.txt --back --apply
  orrery rollout --hosts inventory.ini --apply --web
  orrery rollout --hosts inventory.ini --policy patch.yaml --apply
  orrery rollout --hosts nodes.json --context prod --policy careful.yaml`,
    )
    .action((flags: RolloutFlags) => guarded(() => notifying(flags, command)));
}

function notifying(flags: RolloutFlags, command: Command): Promise<Ending> {
  const webhook = readUrl("--webhook", flags.webhook);
  const isReal = flags.apply && flags.simulate === undefined && !isSample(flags.hosts);
  const notifier = new Notifier(isReal ? webhook : undefined);
  return notifier.around(flags.to ?? "", () => rollout(flags, command, notifier));
}

async function rollout(flags: RolloutFlags, command: Command, notifier: Notifier): Promise<Ending> {
  const { to = "", stateDir = null, json = false, context, back, allowDowngrade } = flags;
  if (flags.to !== undefined && !/^\w[\w.+~:-]*(?:@sha256:[0-9a-f]{12})?$/.test(to)) {
    const advice = "Write it as orrery status shows versions";
    refuse("E_FLAG", "--to", JSON.stringify(to), "a version such as 2 or 4152.2.0", advice);
  }
  checkStateDir(stateDir);
  if (flags.web && flags.apply !== true) {
    const advice = "Add --apply, or rehearse without --web";
    refuse("E_FLAG", "--web", "no --apply", "a rollout to show", advice);
  }
  checkBack(flags);
  checkContext(context);
  const accepted = readAccepted(flags.accept);
  const simulates = isSimulated(flags);
  const lookTimeoutMs = asTimerMs(readDurationFlag("--timeout", flags.timeout));
  const list = readHosts(flags, (lookTimeoutMs * 2) / 3, simulates);
  const rules = readPolicy(flags.policy, list, context !== undefined);
  const { policy, drain, commands, times, text } = rules;
  const patch = patchOf(rules, flags);
  const rehearsing = {
    ...(flags.rehearseRuns !== undefined && {
      seeds: readCountFlag("--rehearse-runs", flags.rehearseRuns, 3, 10_000),
    }),
    ...(flags.rehearseFor !== undefined && {
      budgetMs: readDurationFlag("--rehearse-for", flags.rehearseFor) / 1_000,
    }),
    durations: readDurations(flags.durations, times, flags.out),
  };
  const source = simulates ? null : await readImage(flags.image, to, flags.extension);
  const image = commands === null ? await pinImage(source, to, list, lookTimeoutMs) : source;
  const version = pinOf(image)?.version ?? to;
  const names = list.all.map(({ name }) => name);
  const own = new Set(list.hosts.map(({ name }) => name));
  const observed = names.filter((name) => !own.has(name));
  const retry = flags.retry === true;
  const subject = {
    version,
    image,
    policy: text,
    hosts: [...own],
    retry,
    context,
    back,
    allowDowngrade,
  };
  const saved = flags.rehearsed === undefined ? null : readSaved(flags.rehearsed, subject);
  const asked: RolloutConfig = {
    driver: `${hostname()}:${process.pid}:${randomBytes(3).toString("hex")}`,
    hosts: names,
    version,
    ...(patch !== undefined && { patch }),
    policy,
    epoch: Date.now() * 1_000,
    retry,
    ...(observed.length > 0 && { observed }),
    ...(allowDowngrade && { allowsDowngrade: true }),
    ...(context !== undefined && { drain: { ...drain, forecasts: true } }),
    ...(accepted.includes("gates") && { acceptsUnhealthy: true }),
    rehearsed: saved?.hosts ?? [],
  };
  if (simulates) {
    const out = command.getOptionValueSource("out") === "cli" ? flags.out : undefined;
    return simulateRollout(list, asked, rehearsing, flags, out);
  }
  const output = new Subject<readonly [host: string, line: string]>();
  const options = {
    printed: (host: string, line: string) => output.next([host, line]),
    image,
    commands,
    masked: rules.masked,
    stateDir,
    stepTimeoutMs: asTimerMs(policy.silentAfter),
    lookTimeoutMs,
  };
  const hosts = list.all.map((host) => {
    const shell = list.shellOf(host, names.length <= SHARED_HOSTS_MAX);
    return new DrivenHost(host.name, shell, { ...options, agents: host.agents ?? [] });
  });
  // A pipe that closes before the driver starts ends the process, and 0 would say that all hosts are done.
  if (flags.apply === true) process.exitCode = LOSS_CODES["closed-pipe"];
  let page: RolloutPage | null = null;
  try {
    const looks = await Promise.all(hosts.map((host) => host.look()));
    const ownLooks = looks.filter(({ reading }) => own.has(reading.name));
    // On a way back, a flawed host counts as one that doesn't answer, so that the others still return.
    if (!back || ownLooks.every(({ reading }) => reading.status === null)) {
      checkHosts(
        hosts.filter(({ name }) => own.has(name)),
        ownLooks,
      );
    }
    const forward = accepted.includes("unknown") ? withoutUnreachable(asked, ownLooks) : asked;
    const pending = await pendingOn(hosts, ownLooks, forward);
    const config = back ? wayBack(asked, ownLooks) : withUpToDate(forward, pending);
    const drains = context === undefined ? null : await forecastDrains(context, ownLooks, drain);
    const drained = [...(drains ?? [])].flatMap(([name, { node }]) => (node === null ? [] : name));
    const steps = preview(looks, config, drained);
    const evidence = await gather({ hosts, looks, steps, config, image, commands, nodes: drains });
    const checklist = checklistOf(
      list.listsNodes ? { ...evidence, listsNodes: true } : evidence,
      accepted,
    );
    printSteps(correctSteps(steps, checklist), looks, config, json);
    printPending(pending, json);
    printChecklist(checklist, json);
    const isRefused = steps.ended?.outcome === "refused";
    if (!isRefused) enforce(checklist, flags.apply === true);
    const recording = flags.apply === true ? openRolloutLog(flags.out, names, image) : null;
    // An update that another driver has left goes on by itself, so a rehearsal would be outdated at once.
    const isAtRest =
      looks.every(({ claim }) => claim === null) &&
      steps.hosts.every(({ standing }) => standing !== "updating");
    const isDue = recording === null || (isAtRest && flags.rehearsed === undefined);
    const isWanted = isDue || (isAtRest && flags.web);
    const rehearsal =
      isWanted && !back && steps.ended === null
        ? await rehearseLive(looks, config, rehearsing, json)
        : null;
    if (rehearsal !== null) printRehearsal(rehearsal, json);
    if (json && drains !== null && steps.ended === null)
      printJson({ kind: "drains", hosts: drainsDue(drains, steps) });
    const seen = ownLooks.map((look) => ({
      host: look.reading.name,
      fingerprint: fingerprint(look),
    }));
    const savedTime = isAtRest ? (saved?.took ?? null) : null;
    const rehearsedTime = rehearsal === null ? savedTime : rehearsedTimeOf(rehearsal, config);
    if (flags.save !== undefined && !isRefused)
      saveRehearsal(flags.save, subject, seen, forLaterStart(rehearsedTime, config));
    if (recording !== null) {
      const hasAnswered = ownLooks.every(({ reading }) => reading.status !== null);
      // A way back has no rehearsal, and its hosts may change at any moment.
      const rehearsed = isDue && hasAnswered && !back ? seen : config.rehearsed;
      const nodes = context === undefined ? null : new DrivenNodes(kubectlFor(context), drain);
      if (flags.web) page = await openPage(config, rehearsal, flags);
      const outputs = { recording, path: flags.out, json, page, notifier, rehearsedTime, output };
      const waiver = drains !== null &&
        accepted.includes("drain") && { acceptedDrains: doubtedDrains(drains) };
      return await apply(hosts, nodes, { ...config, ...waiver, rehearsed }, outputs);
    }
    if (steps.ended !== null) printEnd(steps.ended, null, json);
    else if (!json) console.log("\nNothing was changed. Add --apply to begin.");
    if (!isRefused && isInTheWay(checklist)) return "failed";
    const ending = steps.ended ?? rehearsal?.cases[0]?.endings[0];
    const outcome = ending?.outcome ?? "done";
    // The rehearsal covers only the hosts that answer.
    return endingOf({ outcome: outcome === "done" && config.unreachable ? "stopped" : outcome });
  } finally {
    await page?.close();
    await Promise.all(hosts.map((host) => host.close()));
  }
}

function readPolicy(path: string | undefined, { all: hosts, hosts: own }: Hosts, drains: boolean) {
  const text = path === undefined ? "" : acceptOrThrow(readText(path, "a policy file"));
  return {
    ...acceptOrThrow(
      parseDriverPolicy(text, path ?? "", {
        hosts,
        isInventory: true,
        limit: own.length,
        start: Date.now() * 1_000,
        drains,
      }),
    ),
    text,
  };
}

/** Refuses what no waiting can repair. */
function checkHosts(hosts: readonly DrivenHost[], looks: readonly HostLook[]): void {
  const flawed = hosts.find(({ flaw }) => flaw !== "");
  if (flawed !== undefined) {
    refuse(
      "E_CONNECT",
      flawed.name,
      `that ${flawed.flaw}`,
      "a place for the state of its update",
      "Nothing was changed",
    );
  }
  const [first] = looks;
  if (first?.reading.status === null && looks.every(({ reading }) => reading.status === null)) {
    const advice = "Check that ssh reaches the hosts, and that sudo asks for no password";
    refuse("E_CONNECT", first.reading.name, first.reading.error, "a host that answers", advice);
  }
}
