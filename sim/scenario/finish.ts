/** What each kind of input gets once its servers are read: the built-in client, and a rollout. */
import type { Parsed } from "../../core/kernel/index.js";
import { concealRequests } from "./dotenv/conceal.js";
import type { secretsOf } from "./dotenv/files.js";
import type { mapRequests } from "./dotenv/requests.js";
import { plainHost } from "./plain-host.js";
import { readProgram, readText } from "./read-files.js";
import { withRehearsal } from "./rehearsal.js";
import { pluginSpecOf } from "./resolve/plugins.js";
import type { PluginSpec, Scenario } from "./scenario.js";
import { readDuration } from "./values/quantity.js";

type Keys = Readonly<Record<string, unknown>>;

/** The module of a workload, for the option `client` of `parseScenario`. */
export function readClient(path: string | undefined): Parsed<PluginSpec | undefined> {
  if (path === undefined) return { ok: true, value: undefined, warnings: [] };
  const text = readProgram(path);
  return text.ok ? { ...text, value: pluginSpecOf(path, text.value) } : text;
}

/** Where the client runs. */
interface ClientPlace {
  /** Default: `client`. */
  readonly host?: string;
  /** The number of the servers' groups of hosts, after whose addresses its own comes. */
  readonly position: number;
  /** Its requests get references in place of these secrets. */
  readonly secrets?: Parameters<typeof secretsOf>[0];
}

/** Adds the built-in client to the keys of a scenario file, on a host of its own. */
export function withClient(
  keys: Keys,
  workload: Parameters<typeof mapRequests>[0] & Keys,
  { host = "client", position, secrets = {} }: ClientPlace,
): Keys {
  // The secret of one request may also be in another one, where nothing marks it.
  const kept = concealRequests(workload, secrets);
  const requests = concealRequests(kept, { ...secrets, workload: kept });
  return {
    ...keys,
    hosts: [keys.hosts, { name: host, ...plainHost(position, []) }].flat(),
    workload: { ...requests, host },
  };
}

/** A rollout as a command or a test asks for it. */
interface AskedRollout
  extends Pick<Parameters<typeof withRehearsal>[1], "file" | "units" | "release" | "times"> {
  /** The policy, if it is not in `file`. */
  readonly text?: string | undefined;
  readonly outage?: string | undefined;
  readonly failures?: number | undefined;
}

export function withRollout(
  scenario: Scenario,
  { text, outage, failures, ...request }: AskedRollout,
): Parsed<Scenario> {
  const policy =
    text === undefined
      ? readText(request.file, "a policy file")
      : ({ ok: true, value: text } as const);
  if (!policy.ok) return policy;
  const outageMax = readDuration(outage ?? "") ?? undefined;
  return withRehearsal(scenario, {
    ...request,
    text: policy.value,
    outageMax,
    failuresMax: failures,
  });
}
