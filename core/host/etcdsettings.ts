import { HOUR, MILLISECOND, type Micros, SECOND } from "../kernel/index.js";
import { type AutoCompaction, type EtcdConfig, timingRefusal } from "../models/etcd/index.js";
import { parseGoDuration } from "../models/update/index.js";
import { quote, toBytes } from "../text/go/index.js";
import type { HostEtcdConfig } from "./state.js";

/** Environment variables of a process. */
type Environment = Readonly<Record<string, string>>;

/** Flags of etcd that take no value. */
const SWITCHES = new Set(
  "auto-tls client-cert-auth debug enable-pprof enable-v2 force-new-cluster peer-auto-tls peer-client-cert-auth pre-vote strict-reconfig-check version".split(
    " ",
  ),
);

/** Returns the variable of a flag, such as `ETCD_DATA_DIR` for `data-dir`. */
export const variableOf = (flag: string): string =>
  `ETCD_${flag.toUpperCase().replaceAll("-", "_")}`;

/** Whether a value is true for Go's strconv.ParseBool. */
export const isOn = (text = ""): boolean => /^(1|t|T|TRUE|true|True)$/.test(text);

/**
 * Returns the environment of an etcd process with the flags of its command line as variables:
 * `--name=a` becomes `ETCD_NAME=a`. A flag takes precedence over a variable, as in etcd.
 */
export function withFlags(environment: Environment, argv: readonly string[]): Environment {
  const flags: Record<string, string> = {};
  for (let at = 1; at < argv.length; at++) {
    const [, name = "", value] = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(argv[at] ?? "") ?? [];
    if (name === "") continue;
    // A switch that is not in the list must not swallow the next flag.
    const isSwitch = SWITCHES.has(name) || argv[at + 1]?.startsWith("--") === true;
    flags[variableOf(name)] = value ?? (isSwitch ? "true" : (argv[++at] ?? ""));
  }
  return Object.keys(flags).length === 0 ? environment : { ...environment, ...flags };
}

/** The settings of a member that an environment or a scenario can change. */
type MemberSettings = Pick<
  EtcdConfig,
  | "tick"
  | "electionTicks"
  | "preVote"
  | "strictReconfigCheck"
  | "snapshotCount"
  | "catchUpEntries"
  | "quotaBytes"
  | "requestBytesMax"
  | "txnOpsMax"
  | "learnersMax"
  | "authTokenTtl"
  | "forceNewCluster"
  | "autoCompaction"
>;

/**
 * Reads the settings of an etcd process from its environment. Settings that are not there come from
 * the scenario.
 *
 * @returns the settings, or the message with which etcd exits
 */
export function memberSettings(
  environment: Environment,
  scenario: HostEtcdConfig,
):
  | { readonly ok: true; readonly settings: MemberSettings }
  | { readonly ok: false; error: string } {
  try {
    checkBootstrap(environment);
    return { ok: true, settings: readSettings(environment, scenario) };
  } catch (error) {
    if (error instanceof Rejected) return { ok: false, error: error.message };
    throw error;
  }
}

class Rejected extends Error {}

/** The accepted values of settings with a fixed set. */
const CHOICES: Readonly<Record<string, readonly string[]>> = {
  ETCD_INITIAL_CLUSTER_STATE: ["new", "existing"],
  ETCD_DISCOVERY_FALLBACK: ["exit", "proxy"],
  ETCD_PROXY: ["off", "readonly", "on"],
};

function checkBootstrap(environment: Environment): void {
  for (const [variable, values] of Object.entries(CHOICES)) {
    const value = environment[variable] ?? "";
    if (value === "" || values.includes(value)) continue;
    throw new Rejected(`${invalid(variable, value)}: not one of ${values.join(", ")}`);
  }
  const sources = ["DISCOVERY", "INITIAL_CLUSTER", "DISCOVERY_SRV"];
  if (sources.filter((name) => (environment[`ETCD_${name}`] ?? "") !== "").length > 1) {
    throw new Rejected(
      'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery" or "discovery-srv"',
    );
  }
}

function readSettings(environment: Environment, scenario: HostEtcdConfig): MemberSettings {
  const number = (name: string) => numberOf(environment, `ETCD_${name}`);
  const flag = (name: string) => flagOf(environment, `ETCD_${name}`);
  const heartbeatMs = number("HEARTBEAT_INTERVAL");
  const electionMs = number("ELECTION_TIMEOUT");
  const tick = heartbeatMs === null ? scenario.heartbeat : heartbeatMs * MILLISECOND;
  const election = electionMs === null ? scenario.election : electionMs * MILLISECOND;
  if (heartbeatMs !== null || electionMs !== null) {
    const refusal = timingRefusal(tick, election);
    if (refusal !== null) throw new Rejected(refusal);
  }
  const authTokenTtlSeconds = number("AUTH_TOKEN_TTL");
  const optional = {
    catchUpEntries:
      number("EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES") ?? scenario.catchUpEntries ?? null,
    quotaBytes: number("QUOTA_BACKEND_BYTES"),
    requestBytesMax: number("MAX_REQUEST_BYTES"),
    txnOpsMax: number("MAX_TXN_OPS"),
    learnersMax: number("MAX_LEARNERS") ?? number("EXPERIMENTAL_MAX_LEARNERS"),
    authTokenTtl: authTokenTtlSeconds === null ? null : authTokenTtlSeconds * SECOND,
    forceNewCluster: flag("FORCE_NEW_CLUSTER"),
    autoCompaction: compactionOf(environment),
  };
  return {
    tick,
    electionTicks: Math.max(2, Math.floor(election / tick)),
    preVote: flag("PRE_VOTE") ?? scenario.preVote,
    strictReconfigCheck: flag("STRICT_RECONFIG_CHECK") ?? scenario.strictReconfigCheck,
    snapshotCount: number("SNAPSHOT_COUNT") ?? scenario.snapshotCount,
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== null)),
  };
}

function invalid(variable: string, value: string): string {
  return `invalid value ${quote(toBytes(value))} for ${variable}`;
}

function numberOf(environment: Environment, variable: string): number | null {
  const text = environment[variable] ?? "";
  if (text === "") return null;
  if (/^-?\d+$/.test(text)) return Number(text);
  const reason = `strconv.ParseInt: parsing ${quote(toBytes(text))}: invalid syntax`;
  throw new Rejected(`${invalid(variable, text)}: ${reason}`);
}

/** Reads a boolean as Go's strconv.ParseBool does. */
function flagOf(environment: Environment, variable: string): boolean | null {
  const text = environment[variable] ?? "";
  if (text === "") return null;
  if (isOn(text)) return true;
  if (/^(0|f|F|FALSE|false|False)$/.test(text)) return false;
  const reason = `strconv.ParseBool: parsing ${quote(toBytes(text))}: invalid syntax`;
  throw new Rejected(`${invalid(variable, text)}: ${reason}`);
}

/**
 * Reads --auto-compaction-retention. A number without a unit means hours, or revisions in mode
 * `revision`.
 */
function compactionOf(environment: Environment): AutoCompaction | null {
  const text = environment.ETCD_AUTO_COMPACTION_RETENTION ?? "";
  const mode = environment.ETCD_AUTO_COMPACTION_MODE ?? "periodic";
  if (text === "" || text === "0") return null;
  if (mode !== "periodic" && mode !== "revision") {
    throw new Rejected(`unknown auto-compaction-mode ${quote(toBytes(mode))}`);
  }
  if (/^\d+$/.test(text)) {
    const number = Number(text);
    return { mode, retention: mode === "revision" ? number : number * HOUR };
  }
  const retention = mode === "periodic" ? durationOf(text) : null;
  if (retention === null) throw new Rejected(`error parsing auto-compaction-retention: ${text}`);
  return { mode: "periodic", retention };
}

/** Returns a Go duration such as `1h30m`, or null if the text is invalid. */
export function durationOf(text: string): Micros | null {
  const duration = parseGoDuration(text);
  return duration.ok ? Number(duration.ns / 1000n) : null;
}
