import { Ajv } from "ajv";
import { parse } from "yaml";
import { ADMIN, routesOf, send } from "../../../adapters/protocols/web/testing/client.js";
import { adminApi } from "../../../adapters/update-service/index.js";
import {
  APP,
  CHANNEL,
  FLOORS,
  GROUP,
  haltRollout,
  packageOf,
  type Script,
  type Served,
  servedNew,
} from "../../../adapters/update-service/testing/served.js";
import type { Report, Suite } from "../suite.js";
import { witnessFile } from "../witness.js";

/** Calls every route below `/api` of Nebraska's OpenAPI description, and validates the responses. */
export const nebraskaApi: Suite = {
  name: "nebraska-api",
  about: "responses of the admin API, against the OpenAPI description of Nebraska 30a488d8",
  async run(dataDir, report) {
    const text = witnessFile(dataDir, "nebraska/admin-api.yaml", report);
    if (text === null) return;
    const service = await servedNew();
    await validate(parse(text, withWireNames), service, report).finally(service.close);
  },
};

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly "x-oapi-codegen-extra-tags"?: { readonly json?: string };
}

type Responses = Readonly<
  Record<
    string,
    { readonly content?: { readonly "application/json": { readonly schema: Schema } } }
  >
>;

interface Description {
  readonly paths: Readonly<
    Record<string, Readonly<Record<string, { readonly responses: Responses }>>>
  >;
  readonly components: object;
}

/** The description names a field as in Go (`createdTs`), and has its name in JSON (`created_ts`) in a tag. */
function withWireNames(_key: unknown, value: unknown): unknown {
  const schema: Schema = value ?? {};
  const { properties, required = [] } = schema;
  if (properties === undefined) return value;
  const wire = (name: string): string =>
    properties[name]?.["x-oapi-codegen-extra-tags"]?.json?.split(",")[0] ?? name;
  const renamed = Object.entries(properties).map(([name, field]) => [wire(name), field]);
  return {
    ...schema,
    properties: Object.fromEntries(renamed),
    required: [...new Set(required.map(wire))],
  };
}

const FORMATS = {
  "date-time": /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/,
  int32: true,
  double: true,
} as const;

async function validate(
  { paths, components }: Description,
  service: Served,
  report: Report,
): Promise<void> {
  const ajv = new Ajv({ strict: false, allErrors: true, formats: FORMATS });
  const routes = Object.entries(paths)
    .filter(([path]) => path.startsWith("/api/"))
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, { responses }]) => {
        const name = `${method.toUpperCase()} ${path}`;
        const pattern = new RegExp(`^${name.replace(/\{\w+\}/g, "[^/?]+")}(\\?|$)`);
        const schema = responses[200]?.content?.["application/json"].schema;
        return { name, pattern, isValid: ajv.compile({ ...schema, components }) };
      }),
    );
  const routeOf = (line: string) => routes.find(({ pattern }) => pattern.test(line));
  const unused = new Set(routes.map(({ name }) => name));
  await tour(service, async (line, body) => {
    const { status, text, json } = await send(service.url, line, { ...ADMIN, body });
    const route = routeOf(line);
    if (route === undefined) throw new Error(`${line} is not in the description`);
    unused.delete(route.name);
    const actual = `${status} ${route.isValid(json) ? "valid" : ajv.errorsText(route.isValid.errors)}`;
    const isKnown = line.startsWith("DELETE") && actual === "204 valid";
    if (actual === "200 valid") report.pass();
    else report.fail({ name: line, input: text, expected: "200 valid", actual }, isKnown);
    return json;
  });
  if (unused.size > 0) throw new Error(`not called: ${[...unused].join(", ")}`);
  const own = routesOf("/api", adminApi(service.port)).filter(
    (line) => routeOf(line) === undefined,
  );
  report.note(`all ${routes.length} routes were called; ${own.length} more are Orrery's own`);
  report.note(
    "known: the five DELETE routes reply 204 as Nebraska does, but its description says 200",
  );
}

const OF_GROUP = [
  "version_timeline",
  "status_timeline",
  "instances_stats",
  "version_breakdown",
  "instances",
  "instancescount",
];

/** Reads a new service, and one in a halted rollout. Then it adds, changes and deletes an object of each kind, with few fields. */
async function tour(service: Served, api: Script["api"]): Promise<void> {
  const readAll = async (): Promise<void> => {
    const lists = ["groups", "channels", "packages"].map((kind) => `${APP}/${kind}`);
    const counts = OF_GROUP.map((name) => `${GROUP}/${name}?duration=1d&status=0`);
    const activity = "/api/activity?start=2026-01-01T00:00:00Z&end=2027-01-01T00:00:00Z";
    for (const path of [
      "/api/apps",
      APP,
      GROUP,
      CHANNEL,
      FLOORS,
      ...lists,
      ...counts,
      activity,
      `${activity}&all=true`,
    ])
      await api(`GET ${path}`);
  };
  await readAll();
  const release = await haltRollout(service);
  await api(`PUT ${FLOORS}/${release}`, { floor_reason: "new bootloader" });
  await api("PUT /api/instances/a", { alias: "web-1" });
  await readAll();
  await api(`GET ${APP}/packages/${release}/floor-channels`);
  await api(`DELETE ${FLOORS}/${release}`);
  for (const host of ["a", "b", "d"]) {
    await api(`GET ${GROUP}/instances/${host}`);
    await api(`GET ${GROUP}/instances/${host}/status_history`);
  }
  const bodies = {
    "/api/apps": { name: "new" },
    [`${APP}/channels`]: { name: "new", arch: 2 },
    [`${APP}/packages`]: packageOf("3.0.0", { flatcar_action: null, extra_files: null }),
    [`${APP}/groups`]: {
      name: "new",
      policy_period_interval: "1 hours",
      policy_update_timeout: "1 days",
      policy_max_updates_per_period: 1,
    },
  };
  for (const [list, body] of Object.entries(bodies)) {
    const path = `${list}/${(await api(`POST ${list}`, body)).id}`;
    await api(`PUT ${path}`, await api(`GET ${path}`));
    await api(`DELETE ${path}`);
  }
}
