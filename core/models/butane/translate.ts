import { YamlError, type YamlTree } from "../cloudconfig/index.js";
import {
  applyRules,
  findDuplicates,
  type IgnitionConfig,
  ignitionShapes,
  isRefusal,
  isSemver,
  type KeyPath,
  locate,
  type Message,
  mergeConfigs,
  type ReadConfig,
  readShapes,
  type Shapes,
  type Struct,
  validateConfig,
} from "../ignition/index.js";
import { type ButaneConfig, type FilesDir, ORIGIN, type Origin } from "./config.js";
import { Decoder, readAsGo, unusedKeys } from "./decode.js";
import { DIALECTS, type Dialect, dialectOf, snake } from "./dialect.js";
import { bootDevice, grubUsers, mountUnits, partitionWarnings } from "./generate.js";
import { Embedder } from "./local.js";
import { BUTANE_RULES } from "./rules.js";

/** The result of `translateButane`. Paths of messages have Butane's names of keys. */
export interface Translated extends ReadConfig {
  /** Null if the text names none that is known. */
  readonly variant: Dialect["variant"] | null;
}

/** Ends a translation before the config's values are checked. */
class Fatal extends Error {
  readonly line: number | undefined;
  constructor(text: string, line?: number) {
    super(text);
    this.line = line;
  }
}

/**
 * Translates a Butane config, with Butane's messages. Its closing line after errors, "config is invalid", is left out.
 *
 * @param files - for `local`, `contents_local` and `trees`
 */
export function translateButane(text: string, files?: FilesDir): Translated {
  try {
    const tree = readAsGo(text);
    const dialect = readDialect(tree);
    const source = decode(dialect.shapes, tree);
    const { root } = tree;
    const { config, messages } = translate(source, dialect, files);
    const unused = root === null ? [] : unusedKeys(dialect.shapes, source, root);
    return {
      config: messages.some(isRefusal) ? null : config,
      messages: locate([...unused, ...messages], root),
      root,
      origin: (path) => originOf(config, path),
      variant: dialect.variant,
    };
  } catch (error) {
    if (!(error instanceof YamlError || error instanceof Fatal)) throw error;
    const { line } = error;
    const problem =
      error instanceof Fatal ? error.message : `yaml: ${error.message.split("\n")[0]}`;
    const message: Message = {
      severity: "fatal",
      path: null,
      text: problem,
      ...(line && { line }),
    };
    return { config: null, messages: [message], root: null, origin: (path) => path, variant: null };
  }
}

function decode(shapes: Shapes, { root, anchors }: YamlTree): Struct {
  const decoder = new Decoder(shapes, anchors);
  const value = root === null ? undefined : decoder.value(root, "Config");
  const errors = decoder.errors.sort((left, right) => left.line - right.line);
  if (errors.length === 0) return (value ?? {}) as Struct;
  const lines = errors.map(({ line, text }) => `\n  line ${line}: ${text}`);
  throw new Fatal(`yaml: unmarshal errors:${lines.join("")}`, errors[0]?.line);
}

function readDialect(tree: YamlTree): Dialect {
  const head = decode(readShapes([{ Config: "variant! version!" }, 0]), tree);
  const [variant, version] = [String(head.variant ?? ""), String(head.version ?? "")];
  if (variant === "") throw new Fatal("error parsing variant; must be specified");
  if (!isSemver(version)) throw new Fatal("error parsing version; must be a valid semver");
  const dialect = dialectOf(variant, version);
  if (dialect !== null) return dialect;
  const isButanes = /^(?:openshift|r4e|fiot)$/.test(variant) || version.endsWith("-experimental");
  const which = `variant ${variant} with version ${version}`;
  throw new Fatal(
    isButanes ? `Orrery reads ${DIALECTS}, not ${which}` : `No translator exists for ${which}`,
  );
}

/** Each stage runs only if those before it had no error (config/util/util.go). */
function translate(source: ButaneConfig, dialect: Dialect, files: FilesDir | undefined) {
  const { shapes, minor, fcos, variant } = dialect;
  let config: IgnitionConfig = {};
  const messages: Message[] = [];
  const passes = (found: readonly Message[], place: (path: KeyPath) => KeyPath): boolean => {
    for (const each of found) messages.push({ ...each, path: each.path && place(each.path) });
    return !messages.some(isRefusal);
  };
  const inResult = (path: KeyPath) => originOf(config, path);
  if (!passes(applyRules(shapes, source, BUTANE_RULES, dialect), snakePath))
    return { config, messages };
  const embedder = new Embedder(dialect, files);
  config = embedder.embed(source);
  if (!passes(embedder.messages, snakePath)) return { config, messages };
  config = mergeConfigs(bootDevice(source), mergeConfigs(mountUnits(source, dialect), config));
  if (variant === "fcos") passes(partitionWarnings(config, fcos >= 3), inResult);
  config = mergeConfigs(grubUsers(source), config);
  if (variant === "flatcar" && !passes(clevisErrors(config), inResult)) return { config, messages };
  passes(
    [...findDuplicates(ignitionShapes(minor), config), ...validateConfig(config, minor)],
    inResult,
  );
  return { config, messages };
}

function clevisErrors({ storage }: IgnitionConfig): Message[] {
  return (storage?.luks ?? []).flatMap(({ clevis }, i) => {
    if (!/:[^{[]|\[\{/.test(JSON.stringify(clevis ?? {}))) return [];
    const text = "clevis is not supported in this spec version";
    return [{ severity: "error", path: ["storage", "luks", i, "clevis"], text }];
  });
}

const snakePath = (path: KeyPath): KeyPath =>
  path.map((key) => (typeof key === "string" ? snake(key) : key));

/** Returns where a value of the translated config is written. Like Butane, it keeps the path of one that is missing. */
function originOf(config: IgnitionConfig, path: KeyPath): KeyPath {
  let value: unknown = config;
  let origin: Origin = { path: [] };
  let rest = path;
  for (const [i, key] of path.entries()) {
    value = (value as Struct)[key];
    if (value === undefined) return snakePath(path);
    const own = (value as { [ORIGIN]?: Origin })[ORIGIN];
    if (own !== undefined) [origin, rest] = [own, path.slice(i + 1)];
  }
  if (origin.isGenerated) return snakePath(origin.path);
  return snakePath([...origin.path, ...rest.map((key) => origin.renamed?.[key] ?? key)]);
}
