import type { PluginSpec, Workload } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import { workloadSchema } from "../schema/servers.js";
import type { SourceDocument } from "../yaml/document.js";

/** A request without a path is a command of Redis. */
const isHttp = (request: string): boolean => /^\w+ +\//.test(request);

/** What is wrong with one option of the client. */
interface ClientMistake {
  readonly key: string;
  readonly needs: string;
  /** Whether a release took it in a scenario and in the library. There it is only a warning. */
  readonly wasAccepted: boolean;
}

/**
 * Checks the options of the client, for a command, a scenario and the library alike.
 *
 * @param spell - writes the name of an option as the caller does
 * @param isRehearsal - whether a read without a write is enough
 */
export function clientMistake(
  given: object,
  spell: (key: string) => string,
  isRehearsal = false,
): ClientMistake | null {
  const parsed = workloadSchema.partial().safeParse(given);
  const [issue] = parsed.error?.issues ?? [];
  if (issue !== undefined)
    return { key: String(issue.path[0]), needs: issue.message, wasAccepted: false };
  const {
    client,
    write = "",
    read = "",
    setup = [],
    headers = [],
    registers,
    steps = [],
    views = [],
    tests,
    openapi,
    ...others
  } = parsed.data ?? {};
  const hasRequests =
    write || read || others.update || others.delete || setup[0] || headers[0] || steps[0];
  // With trials, the writes and reads of the seeds are optional.
  const hasTrials = steps[0] ?? tests ?? openapi;
  const onlyReads =
    isRehearsal && read && !(write || steps[0] || others.update || others.delete || registers);
  const needsWrites =
    !client &&
    !onlyReads &&
    (!hasTrials || write || read || others.update || others.delete || registers);
  const [first = ""] = [write || [], steps, read || (hasTrials ? "GET /" : "")].flat();
  const isRedis = "but a request without a path is a Redis command";
  const rules: readonly (readonly [
    isBroken: unknown,
    key: string,
    needs: string,
    wasAccepted?: true,
  ])[] = [
    [
      client && hasRequests && !(write && read),
      "client",
      `no requests or headers beside it, because it makes all requests; a module that only exports operate needs both ${spell("write")} and ${spell("read")}`,
    ],
    [
      others.transactions && (!client || write),
      "client",
      "a module that exports transact and makes all requests, for the property isolated",
    ],
    [client && steps[0], "client", `no ${spell("steps")} beside it, because trials call no module`],
    [
      tests && openapi,
      "tests",
      `no ${spell("openapi")} beside it, because each gives all requests`,
    ],
    [
      others.replay && (!tests || !write || client || setup[0] || others.update || others.delete),
      "replay",
      `${spell("tests")}, ${spell("write")} and ${spell("read")}, and no other requests`,
    ],
    [steps[0] && !views[0], "steps", `${spell("views")}, a request that shows their result`],
    [views[0] && !steps[0], "views", `${spell("steps")}, a request that changes something`],
    [needsWrites && !write, "write", `a request, unless there is ${spell("client")}`],
    [needsWrites && !read, "read", `a request, unless there is ${spell("client")}`],
    [
      setup.some((step) => isHttp(step) !== isHttp(first)),
      "setup",
      `the protocol of the write, ${isRedis}`,
    ],
    [
      onlyReads && /\{(?:key|value)\}/.test(read),
      "read",
      `${spell("write")}, or a request without {key} and {value}`,
    ],
    [
      read.includes("{key}") && !write.includes("{key}"),
      "write",
      `{key}, because ${spell("read")} has it`,
      true,
    ],
    [
      registers && (!client || read) && !read.includes("{key}"),
      "read",
      "{key}, for the property linearizable",
      true,
    ],
    [others.reads && !registers, "reads", "the property linearizable", true],
    [headers[0] && ![first, read].some(isHttp), "headers", `HTTP, ${isRedis}`, true],
  ];
  const [, key, needs = "", wasAccepted = false] = rules.find(([isBroken]) => isBroken) ?? [];
  return key === undefined ? null : { key, needs, wasAccepted };
}

/** The built-in client, with either requests or a module. Undefined after a reported mistake. */
export function resolveClient(
  source: SourceDocument,
  given: NonNullable<RawScenario["workload"]>,
  readModule: (name: string) => PluginSpec | undefined,
  isRehearsal: boolean,
): Workload | undefined {
  const { client, write = "write {key} {value}", read = "read {key}" } = given;
  const mistake = clientMistake(given, (key) => `\`${key}\``, isRehearsal);
  if (mistake !== null) {
    const { key, needs, wasAccepted } = mistake;
    const found = key in given ? `an unfit \`${key}\`` : `no ${key}`;
    source[wasAccepted ? "warn" : "report"](
      ["workload"],
      "E_SCENARIO_VALUE",
      found,
      needs,
      "Correct the workload.",
    );
    if (!wasAccepted) return undefined;
  }
  const { client: _, ...workload } = given;
  const routes = given.tests ?? given.openapi;
  const hasOnlySteps = given.steps !== undefined && given.write === undefined;
  const hasOnlyRoutes =
    routes !== undefined && (given.write ?? given.steps ?? client) === undefined;
  const onlyReads = (given.write ?? given.steps ?? client ?? routes) === undefined;
  return {
    ...workload,
    write,
    read,
    ...(onlyReads && { onlyReads }),
    ...(hasOnlySteps && { trial: "all" }),
    ...(hasOnlyRoutes && { trial: "routes" }),
    ...(client && { client: readModule(client) }),
    ...(client && given.write !== undefined && { onlyOperates: true }),
  };
}
