import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Command, InvalidArgumentError } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import { LogWriter } from "../../../adapters/files/orlog/index.js";
import { listenProblem, PortTaken, reservePorts } from "../../../adapters/protocols/etcd/index.js";
import {
  CONTROL_FOLDER,
  CONTROL_MODE,
  CONTROL_SOCKET,
  Control,
  clearControlPath,
  listenForControl,
  PORT_STEP,
  Refusal,
  ServedCluster,
  SPEED_MAX,
  withoutEnd,
} from "../../../adapters/serve/cluster/index.js";
import { reportError, surviveErrors } from "../../../adapters/terminal/index.js";
import { formatDiagnostic, type LogHeader, type LogRecord } from "../../../core/kernel/index.js";
import { formatTime, printable } from "../../../core/view/index.js";
import { type FaultPlan, runsEtcd, type Scenario } from "../../../sim/scenario/index.js";
import { FlagError } from "../../flags/live.js";
import { collect, wholeNumber } from "../../flags/option-table.js";
import { refusePrograms } from "../../flags/program.js";
import { choosePlan, openScenario, type PlanFlags } from "../../flags/scenario.js";
import {
  logOptions,
  planOptions,
  SCENARIO_ARGUMENT,
  type ScenarioFlags,
  scenarioOptions,
} from "../../flags/scenario-options.js";
import { CommandWithShortHelp } from "../../flags/short-help.js";
import { openDashboard, type WebFlags, webOptions } from "../../flags/web.js";
import { conclude, type Ending, EXIT, endWith } from "../../terminal/exit.js";
import { commandLine } from "../../terminal/invocation.js";
import { accept } from "../../terminal/refuse.js";
import { readPayloads } from "./payload-flag.js";
import { saveLog } from "./save-log.js";
import { SHORT_HELP } from "./short-help.js";

interface ServeFlags extends ScenarioFlags, PlanFlags, WebFlags {
  readonly seed: number;
  readonly speed: number;
  readonly port: number;
  readonly fleetPort?: number;
  readonly discoveryPort?: number;
  readonly updatePort?: number;
  readonly payload?: readonly string[];
  readonly socket?: string;
  readonly cors?: readonly string[];
  readonly hostWhitelist?: readonly string[];
  readonly out?: string;
  readonly overwrite?: true;
  readonly quiet?: true;
}

/** The default speed of a scenario with updates in a browser, where a reboot then takes a second. */
const WEB_SPEED = 20;

/** `orrery serve SCENARIO`: runs a simulated cluster in real time for real clients. */
export function serveCommand(): Command {
  const command = new CommandWithShortHelp("serve", SHORT_HELP)
    .description("run a scenario in real time and serve its etcd members to real clients")
    .argument("<scenario>", SCENARIO_ARGUMENT)
    .option("-s, --seed <n>", "random seed", wholeNumber(0, SEED_MAX), 1)
    .option("--speed <x>", "simulated seconds per real second (0 to 1000)", speedNumber, 1)
    .option(
      "--port <n>",
      "client port of the first member; each next member uses a port 10 higher; 0: any free ports",
      wholeNumber(0, 65_535),
      2379,
    )
    .option(
      "--fleet-port <n>",
      "fleet API port of the first host; each next host uses a port 10 higher; 0: any free ports (default: 49153, or any free port if taken)",
      wholeNumber(0, 65_535),
    )
    .option(
      "--discovery-port <n>",
      "port of the scenario's discovery service; 0: any free port (default: 8087, or any free port if taken)",
      wholeNumber(0, 65_535),
    )
    .option(
      "--update-port <n>",
      "port of the scenario's update service; 0: any free port (default: 8000, or any free port if taken)",
      wholeNumber(0, 65_535),
    )
    .option(
      "--payload <version=file>",
      "file that the update service offers for a release; repeatable (default: a few bytes)",
      (value: string, before: readonly string[] = []) => [...before, value],
    )
    .option(
      "--socket <path>",
      "path of the control socket for orrery ctl (default: in a new temporary folder)",
    )
    .option(
      "--cors <origins>",
      "let web pages of these origins use the cluster ('*': any)",
      collect,
    )
    .option("--host-whitelist <names>", "accept HTTP requests to these host names as well", collect)
    .option("-q, --quiet", "print only the addresses");
  return planOptions(scenarioOptions(logOptions(webOptions(command, "the cluster"))))
    .addHelpText(
      "after",
      `
The cluster runs until you press ^C or run "orrery ctl stop"; the scenario's duration is ignored.
All ports are on 127.0.0.1, so only programs on this machine can connect. Web pages cannot, unless you allow their
origin with --cors; etcd itself allows all by default.
With --out, every reply waits until the log is synced to disk. Replies are slower, but a crash loses no
acknowledged write.
With --web, a scenario that has an update service runs at --speed ${WEB_SPEED} unless you give another one.

Examples:
  orrery serve serve-three
  etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:2389,127.0.0.1:2399 put greeting hello
  orrery ctl partition n-1 --for 20s
  orrery serve update/groups --web
  orrery serve first-light --speed 10 --out served.orlog && orrery verify served.orlog`,
    )
    .action(serve);
}

async function serve(path: string, flags: ServeFlags, command: Command): Promise<void> {
  const asked = await openScenario(path, flags);
  refusePrograms(asked, path);
  checkFlags(asked, flags);
  const plan = choosePlan(asked, flags.seed, flags);
  const page = flags.web === true ? await import("../../../adapters/serve/page/index.js") : null;
  const scenario = withoutEnd(page?.withOwnService(asked) ?? asked);
  const showsUpdates = page !== null && scenario.update !== null;
  if (scenario.safeguards.updateProfile !== asked.safeguards.updateProfile) {
    console.error(
      "note: with --web, orrery update-service takes the place of Nebraska, as with update_profile=fixed",
    );
  }
  const speed =
    showsUpdates && command.getOptionValueSource("speed") === "default" ? WEB_SPEED : flags.speed;
  if ((asked.quietTime ?? "simulate") !== "simulate") {
    console.error("note: quiet_time is ignored, because a served cluster never sleeps");
  }
  const payloads = await readPayloads(scenario, flags.payload ?? []).catch((error: unknown) => {
    if (!(error instanceof Refusal)) throw error;
    console.error(error.message);
    process.exit(EXIT.badInput);
  });
  const ports = await choosePorts(scenario, flags.port);
  const taken = flags.socket === undefined ? null : await clearControlPath(flags.socket);
  if (taken !== null) badPlace(`${flags.socket} ${taken}`, "another --socket");
  const log = openOutput(flags, scenario, plan);
  const say = (text: string): void => {
    if (flags.quiet !== true) console.log(text);
  };
  const cluster = new ServedCluster({
    scenario,
    seed: flags.seed,
    plan,
    speed,
    ports,
    ...(flags.fleetPort === undefined ? {} : { fleetPort: flags.fleetPort }),
    ...(flags.discoveryPort === undefined ? {} : { discoveryPort: flags.discoveryPort }),
    ...(flags.updatePort === undefined ? {} : { updatePort: flags.updatePort }),
    payloads,
    portFailed: (error) => {
      const { message } = error instanceof Error ? error : new Error(String(error));
      console.error(`${message}; choose another port for it, or 0 for any`);
      void stop(EXIT.badInput);
    },
    discoveryOpened: (address) => {
      const token = scenario.discovery?.token ?? "";
      console.log(`  discovery  http://${address} (the scenario's token is /${token})`);
    },
    updateOpened: (address) => console.log(`  updates    http://${address}/v1/update/`),
    fleetOpened: (node, address) =>
      console.log(`  ${scenario.hosts[node]?.name ?? ""}  fleet http://${address}`),
    access: { origins: flags.cors ?? [], hosts: flags.hostWhitelist ?? [] },
    ...(log === null
      ? {}
      : {
          persist: async () => {
            if ((await log.persist()) !== null) await stop(EXIT.badInput);
          },
        }),
    onError: reportError,
    observer: {
      causes: log !== null,
      record: (record) => {
        if ((log?.write(record) ?? null) !== null) void stop(EXIT.badInput);
        // The page shows the hosts, and their lines would push its link out of the terminal.
        const line =
          flags.web === true && record.kind !== "invariant.violated" ? null : lineOf(record);
        if (line !== null) say(`${formatTime(record.at)}  ${printable(line)}`);
      },
    },
    failed: (error) => {
      console.error(error);
      console.error(`seed ${flags.seed}: this is a bug in Orrery; the cluster is stopped.`);
      void stop("failed");
    },
  });
  const { world } = cluster;
  const addressOf = (node: number): string => cluster.addressOf(node);
  const folder = flags.socket === undefined ? mkdtempSync(join(tmpdir(), CONTROL_FOLDER)) : null;
  const socket = flags.socket ?? join(folder ?? "", CONTROL_SOCKET);
  // So that `orrery replay --follow` shows what has just happened.
  const flushing = setInterval(() => void log?.flush(), 1_000);
  let stopping = false;
  const stop = async (ending?: Ending): Promise<void> => {
    if (stopping) return;
    stopping = true;
    clearInterval(flushing);
    await cluster.stop();
    server.close();
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
    let summary: ReturnType<typeof world.simulation.finish>;
    try {
      summary = world.simulation.finish();
    } catch (error) {
      reportError(error, "the end of the run");
      log?.close();
      conclude("failed");
      process.exit();
    }
    const problem = log?.close() ?? null;
    if (problem !== null) console.error(formatDiagnostic(problem));
    say(
      `${formatTime(summary.at)}  stopped after ${summary.events} events; ${summary.violations.length} invariants violated`,
    );
    const verdict = summary.violations.length > 0 ? "failed" : "passed";
    endWith(ending ?? (problem === null ? verdict : EXIT.badInput));
    process.exit();
  };
  const control = new Control(
    {
      world,
      addressOf,
      saveLog: (to, overwrite) => saveLog(log, flags.out, to, overwrite),
      stop: () => setImmediate(() => void stop()),
    },
    1 + Math.max(0, ...plan.faults.map(({ id }) => id)),
  );
  const server = await listenForControl(socket, (words) => control.run(words)).catch(
    (error: NodeJS.ErrnoException) =>
      badPlace(`${socket} ${listenProblem(error)}`, "another --socket"),
  );
  if (process.platform !== "win32") chmodSync(socket, CONTROL_MODE);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => void stop());
  surviveErrors();
  console.log(`${scenario.name}, seed ${flags.seed}, speed ${speed}`);
  const listed = flags.web === true ? scenario.hosts.filter(runsEtcd) : scenario.hosts;
  for (const { index, name } of listed) console.log(`  ${name}  http://${addressOf(index)}`);
  if (listed.length > 0)
    console.log(`  etcdctl --endpoints ${listed.map(({ index }) => addressOf(index)).join(",")}`);
  const ctl = commandLine("ctl", "--socket", socket);
  console.log(`  ${ctl} status`);
  if (page !== null) {
    await openDashboard(new page.SimulatedSource(world, control, ctl), flags).catch(
      (error: unknown) => {
        if (!(error instanceof FlagError)) throw error;
        console.error(error.message);
        return stop(EXIT.badInput);
      },
    );
  }
  cluster.start();
}

function speedNumber(text: string): number {
  const speed = Number(text);
  if (text.trim() !== "" && Number.isFinite(speed) && speed >= 0 && speed <= SPEED_MAX)
    return speed;
  throw new InvalidArgumentError(`expected a number from 0 to ${SPEED_MAX}.`);
}

/** Exits if a flag cannot have an effect. */
function checkFlags(scenario: Scenario, flags: ServeFlags): void {
  const { faults, faultPlan, discoveryPort = 0, fleetPort = 0 } = flags;
  const { updatePort = 0 } = flags;
  const { name, discovery, hosts, update } = scenario;
  const runsFleet = /fleet\.(service|socket)/.test(JSON.stringify(hosts));
  const problems: readonly (readonly [isProblem: boolean, text: string])[] = [
    [
      faults !== undefined && faultPlan !== undefined,
      "--faults selects from the seed's plan, which --fault-plan replaces; use one of them",
    ],
    [
      discoveryPort > 0 && discovery === null,
      `--discovery-port ${discoveryPort}: the scenario ${name} has no discovery service`,
    ],
    [
      updatePort > 0 && update === null,
      `--update-port ${updatePort}: the scenario ${name} has no update service`,
    ],
    [fleetPort > 0 && !runsFleet, `--fleet-port ${fleetPort}: no host of ${name} starts fleet`],
    [
      fleetPort + (hosts.length - 1) * PORT_STEP > 65_535,
      `--fleet-port ${fleetPort}: the last of ${hosts.length} hosts would get a port above 65535`,
    ],
  ];
  const problem = problems.find(([isProblem]) => isProblem);
  if (problem === undefined) return;
  console.error(problem[1]);
  process.exit(EXIT.badInput);
}

/** Reserves one port per host; exits if one is in use. */
async function choosePorts(scenario: Scenario, base: number): Promise<readonly number[]> {
  const wanted = scenario.hosts.map((_, index) => (base === 0 ? 0 : base + index * PORT_STEP));
  const last = wanted.at(-1) ?? 0;
  if (last > 65_535) {
    console.error(
      `--port ${base}: the last of ${wanted.length} hosts would get port ${last}, the highest is 65535`,
    );
    process.exit(EXIT.badInput);
  }
  return reservePorts(wanted).catch((error: unknown) => {
    if (!(error instanceof PortTaken)) throw error;
    badPlace(error.message, "another --port, or --port 0");
  });
}

function badPlace(what: string, advice: string): never {
  console.error(`${what}; choose ${advice}`);
  process.exit(EXIT.badInput);
}

function openOutput(flags: ServeFlags, scenario: Scenario, plan: FaultPlan): LogWriter | null {
  if (flags.out === undefined) return null;
  const origin = { program: "serve", scenario, seed: flags.seed, plan };
  const header: LogHeader = { orrery: 1, kind: "run", origin };
  // It has all that the clients store.
  const options = { overwrite: flags.overwrite === true, private: true };
  return accept(LogWriter.create(flags.out, header, options));
}

/** The line that is printed for a record; null if none is. */
function lineOf({ host, kind, data }: LogRecord): string | null {
  const text = (field: string): string => {
    const value: unknown =
      data !== null && typeof data === "object"
        ? Object.entries(data).find(([name]) => name === field)?.[1]
        : "";
    return typeof value === "string" || typeof value === "number" ? String(value) : "";
  };
  switch (kind) {
    case "etcd.role":
      return text("role") === "leader" ? `${host} leads, term ${text("term")}` : null;
    case "etcd.ready":
      return `${host} serves clients`;
    case "etcd.stopped":
      return `${host}: etcd stopped: ${text("reason")}`;
    case "host.up":
      return `${host} up`;
    case "host.down":
      return `${host} down: ${text("reason")}`;
    case "invariant.violated":
      return `VIOLATED ${text("invariant")}: ${text("detail")}`;
    default:
      return null;
  }
}
