/** The keys of the Compose Specification. The schemas turn each short syntax into the long one, and refuse any key that they lack. */
import * as z from "zod";

/** These change nothing that a running container could notice. */
const WITHOUT_EFFECT = "annotations attach develop expose labels label_file logging pull_policy";

/** The run goes on without these, and a warning names them. */
export const UNTESTED: readonly string[] =
  `blkio_config cap_add cap_drop cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus cpuset
  dns dns_opt dns_search domainname extra_hosts mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj
  pids_limit platform read_only security_opt shm_size stdin_open storage_opt sysctls tty ulimits`.split(
    /\s+/,
  );
export const UNTESTED_OF_DEPLOY: readonly string[] =
  "endpoint_mode mode placement resources rollback_config update_config".split(" ");

const anyOf = (keys: readonly string[]): Record<never, never> =>
  Object.fromEntries(keys.map((key) => [key, z.unknown().optional()]));
/** An object whose keys are all optional. @param skipped - further keys, with any value */
const keys = <Shape extends z.ZodRawShape>(shape: Shape, skipped: readonly string[] = []) =>
  z.strictObject({ ...anyOf(skipped), ...shape }, "a map").partial();

/** All scalars are texts by now, because any may come from a variable. */
const text = z.string("a text");
const flag = z.stringbool("true or false");
const count = text.regex(/^\d{1,9}$/, "a whole number").transform(Number);
const absolute = text.regex(/^\/.*[^/.]/, "an absolute path below /");
const words = z.union([text, z.array(text)], "a text or a list of texts").nullable();
const list = <Item extends z.ZodType>(item: Item) => z.array(item, "a list");
const short = <Long extends z.ZodType>(expand: (text: string) => unknown, long: Long) =>
  z.preprocess((value) => (typeof value === "string" ? expand(value) : value), long);
const map = <Value extends z.ZodType>(
  value: Value,
  entryOf = (item: string): unknown[] => [item, {}],
) =>
  z.preprocess(
    (given) =>
      Array.isArray(given) && given.every((item) => typeof item === "string")
        ? Object.fromEntries(given.map(entryOf))
        : given,
    z.record(text, value, "a map or a list of texts"),
  );

const UNITS_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 0.001,
  µs: 0.001,
  ms: 1,
  s: 1e3,
  m: 6e4,
  h: 36e5,
  d: 864e5,
  w: 6048e5,
};
const durationMs = text
  .regex(/^(?:0|(?:(?:\d{1,9}(?:\.\d*)?|\.\d+)(?:[nuµm]s|[smhdw]))+)$/, "a duration such as 1m30s")
  .transform((given) =>
    Math.ceil(
      [...given.matchAll(/([\d.]+)([a-zµ]+)/g)].reduce(
        (sum, [, number, unit = ""]) => sum + Number(number) * (UNITS_MS[unit] ?? 0),
        0,
      ),
    ),
  );

const portRange = text
  .regex(/^\d+(?:-\d+)?$/, "a port or a range of ports")
  .transform((given) => ({
    first: Number(given.split("-")[0]),
    last: Number(given.split("-").at(-1)),
  }))
  .refine(
    ({ first, last }) => first > 0 && first <= last && last < 65_536,
    "ports from 1 to 65535",
  );
const port = short(
  (given) => {
    const [address = "", protocol] = given.split("/");
    const [target, published] = address.split(":").reverse();
    return { target, published, protocol };
  },
  keys(
    {
      published: short((given) => (Number(given) === 0 ? undefined : given), portRange.optional()),
      protocol: text,
    },
    ["host_ip", "mode", "name", "app_protocol"],
  ).extend({ target: portRange }),
);

const mount = short(
  (given) => {
    const [source = "", target, options = ""] = given.split(":");
    if (target === undefined) return { type: "volume", target: source };
    const type = /^[./~]/.test(source) ? "bind" : "volume";
    const has = (option: string): string => `${options.split(",").includes(option)}`;
    return { type, source, target, read_only: has("ro"), volume: { nocopy: has("nocopy") } };
  },
  keys(
    { source: text.min(1, "a name or a path"), read_only: flag, volume: keys({ nocopy: flag }) },
    ["bind", "consistency", "tmpfs"],
  ).extend({
    type: z.enum(["volume", "bind", "tmpfs"], "volume, bind or tmpfs"),
    target: absolute,
  }),
);

/** YAML has turned an unquoted 0440 into a decimal number by now. */
const mode = text
  .regex(/^(?:0o?[0-7]{0,4}|[1-9]\d{0,3})$/, "a mode such as 0440")
  .transform((given) => Number(given.replace(/^0(?=\d)/, "0o")) & 0o7777);

/** Those of a secret or a config that is no file. Compose too ignores those of a file. */
export const attributesSchema = z.object({ uid: count, gid: count, mode }).partial();

const grants = list(
  short(
    (source) => ({ source }),
    keys({ target: text }, ["uid", "gid", "mode"]).extend({ source: text }),
  ),
);
const CONDITIONS = [
  "service_started",
  "service_healthy",
  "service_completed_successfully",
] as const;

export const serviceSchema = keys(
  {
    image: text.min(1, "the name of an image"),
    build: z.unknown(),
    entrypoint: words,
    command: words,
    user: text,
    group_add: list(text.min(1, "a group")),
    privileged: flag,
    network_mode: text,
    working_dir: text.regex(/^\//, "an absolute path"),
    environment: map(text.nullish(), (item) => item.split(/=(.*)/s, 2)),
    env_file: short(
      (path) => [path],
      list(
        short(
          (path) => ({ path }),
          keys({ required: flag, format: z.literal("raw", "raw") }).extend({ path: text }),
        ),
      ),
    ),
    ports: list(port),
    depends_on: map(
      keys({
        condition: z.enum(CONDITIONS, CONDITIONS.join(" or ")),
        required: flag,
        restart: flag,
      }),
    ),
    links: list(text),
    healthcheck: keys({
      test: short(
        (line) => ["CMD-SHELL", line],
        list(text).refine(
          ([kind = ""]) => /^(?:CMD|CMD-SHELL|NONE)$/.test(kind),
          "a list that begins with CMD, CMD-SHELL or NONE",
        ),
      ),
      interval: durationMs,
      timeout: durationMs,
      start_period: durationMs,
      start_interval: durationMs,
      retries: count,
      disable: flag,
    }),
    restart: text.regex(
      /^(?:no|always|unless-stopped|on-failure(?::\d+)?)$/,
      "no, always, unless-stopped or on-failure",
    ),
    volumes: list(mount),
    tmpfs: short((path) => [path], list(absolute)),
    secrets: grants,
    configs: grants,
    scale: count,
    deploy: keys(
      {
        replicas: count,
        restart_policy: keys({ condition: text, max_attempts: count }, ["delay", "window"]),
      },
      ["labels", ...UNTESTED_OF_DEPLOY],
    ),
    stop_signal: text,
    stop_grace_period: durationMs,
    init: flag,
    hostname: text.regex(/^[\w.-]{0,64}$/, "a host name"),
    container_name: text,
    networks: map(keys({ aliases: list(text), ipv4_address: text }, ["priority"]).nullable()),
    profiles: list(text),
  },
  [...WITHOUT_EFFECT.split(" "), ...UNTESTED],
);
export type ServiceKeys = z.infer<typeof serviceSchema>;

export const grantSchema = keys({ file: text, environment: text, content: text }, [
  "name",
  "labels",
]).refine(
  ({ file, environment, content }) => (file ?? environment ?? content) !== undefined,
  "one with file, environment or content",
);
const section = z.record(text, z.unknown(), "a map").nullable();
export const projectSchema = keys(
  { name: text, volumes: section, secrets: section, configs: section },
  ["version", "networks"],
).extend({
  services: z.record(text, z.unknown(), "a map of services"),
});
export type ProjectKeys = z.infer<typeof projectSchema>;
