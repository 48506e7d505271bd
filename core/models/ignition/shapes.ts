import type { KeyPath, Message } from "./config.js";

/** A key of an object in a config. */
export interface Field {
  readonly key: string;
  /** `string`, `int`, `bool`, or the name of a shape. */
  readonly type: string;
  readonly isList: boolean;
  /** A text that is "" if it is left out. */
  readonly isRequired: boolean;
}

/** The keys of each kind of object, by the name of its type in Ignition's source. */
export type Shapes = ReadonlyMap<string, readonly Field[]>;

/** An object of a config, of any shape. */
export type Struct = Readonly<Record<string, unknown>>;

/** The newest stable specification is 3.6. */
export const NEWEST_MINOR = 6;

const NODE = "group:Owner overwrite:bool path! user:Owner";

/** In the notation of `readShapes`, with the minor version of the specification. */
export const IGNITION_SHAPES: Readonly<Record<string, string>> = {
  Config:
    "ignition:Ignition kernelArguments:KernelArguments@3 passwd:Passwd storage:Storage systemd:Systemd",
  Ignition: "config:Configs proxy:Proxy@1 security:Security timeouts:Timeouts version",
  Configs: "merge:Reference[] replace:Reference",
  Proxy: "httpProxy httpsProxy noProxy[]",
  Security: "tls:TLS",
  TLS: "certificateAuthorities:Reference[]",
  Timeouts: "httpResponseHeaders:int httpTotal:int",
  Resource: "compression httpHeaders:HTTPHeader[]@1 source verification:Verification",
  Reference: "compression@1 httpHeaders:HTTPHeader[]@1 source verification:Verification",
  HTTPHeader: "name! value",
  Verification: "hash",
  KernelArguments: "shouldExist[] shouldNotExist[]",
  Passwd: "groups:PasswdGroup[] users:PasswdUser[]",
  PasswdGroup: "gid:int name! passwordHash shouldExist:bool@2 system:bool",
  PasswdUser: `gecos groups[] homeDir name! noCreateHome:bool noLogInit:bool noUserGroup:bool passwordHash
    primaryGroup sshAuthorizedKeys[] shell shouldExist:bool@2 system:bool uid:int`,
  Storage: `directories:Directory[] disks:Disk[] files:File[] filesystems:Filesystem[] links:Link[]
    luks:Luks[]@2 raid:Raid[]`,
  Directory: `${NODE} mode:int`,
  File: `${NODE} append:Resource[] contents:Resource mode:int`,
  Link: `${NODE} hard:bool target`,
  Owner: "id:int name",
  Disk: "device! partitions:Partition[] wipeTable:bool",
  Partition: `guid label number:int resize:bool@2 shouldExist:bool sizeMiB:int startMiB:int typeGuid
    wipePartitionEntry:bool`,
  Filesystem: "device! format label mountOptions[]@1 options[] path uuid wipeFilesystem:bool",
  Luks: `cex:Cex@5 clevis:Clevis device discard:bool@4 keyFile:Resource label name! openOptions[]@4
    options[] uuid wipeVolume:bool`,
  Cex: "enabled:bool",
  Clevis: "custom:ClevisCustom tang:Tang[] threshold:int tpm2:bool",
  ClevisCustom: "config needsNetwork:bool pin",
  Tang: "advertisement@4 thumbprint url",
  Raid: "devices[] level name! options[] spares:int",
  Systemd: "units:Unit[]",
  Unit: "contents dropins:Dropin[] enabled:bool mask:bool name!",
  Dropin: "contents name!",
};

/**
 * Reads tables of shapes, each for a version. A key is written `name:type[]@version`: the type is `string` by default, `[]`
 * makes it a list, and the version is the first that has the key. `name!` is a required text.
 */
export function readShapes(
  ...tables: readonly (readonly [Readonly<Record<string, string>>, version: number])[]
): Map<string, Field[]> {
  const shapes = new Map<string, Field[]>();
  for (const [table, version] of tables) {
    for (const [name, words] of Object.entries(table)) {
      const fields = words.split(/\s+/).flatMap((word) => {
        const [, key = "", required, type = "string", list, since = "0"] =
          /^(\w+)(!)?(?::(\w+))?(\[\])?(?:@(\d+))?$/.exec(word) ?? [];
        const field = { key, type, isList: list !== undefined, isRequired: required !== undefined };
        return Number(since) <= version ? [field] : [];
      });
      shapes.set(name, [...(shapes.get(name) ?? []), ...fields]);
    }
  }
  return shapes;
}

/** Returns the shapes of specification 3.`minor`. */
export const ignitionShapes = (minor: number): Shapes => readShapes([IGNITION_SHAPES, minor]);

/** Calls `visit` for a config and each object in it, parents first. */
export function walk(
  shapes: Shapes,
  value: object,
  visit: (value: Struct, shape: string, path: KeyPath) => void,
  shape = "Config",
  path: KeyPath = [],
): void {
  visit(value as Struct, shape, path);
  for (const { key, type, isList } of shapes.get(shape) ?? []) {
    const child = (value as Struct)[key];
    if (child === undefined || !shapes.has(type)) continue;
    if (!isList) walk(shapes, child as Struct, visit, type, [...path, key]);
    else {
      for (const [i, item] of (child as Struct[]).entries()) {
        walk(shapes, item, visit, type, [...path, key, i]);
      }
    }
  }
}

/** Collects the messages about one object. Keys lead from the object to the value that is meant. */
export interface Reporter {
  readonly path: KeyPath;
  /** Ignores a problem that is null or false. */
  error(problem: string | null | false, ...keys: KeyPath): void;
  warn(problem: string | null | false, ...keys: KeyPath): void;
  /** Adds a message with a path of its own. */
  add(message: Message): void;
}

/** The checks of each shape. A rule gets objects of its shape only. */
export type Rules<Context> = Readonly<
  Record<string, (value: never, report: Reporter, context: Context) => void>
>;

/** Applies rules to a config and each object in it. */
export function applyRules<Context>(
  shapes: Shapes,
  config: object,
  rules: Rules<Context>,
  context: Context,
): Message[] {
  const messages: Message[] = [];
  walk(shapes, config, (value, shape, path) => {
    const at =
      (severity: Message["severity"]): Reporter["error"] =>
      (text, ...keys) => {
        if (typeof text === "string") messages.push({ severity, path: [...path, ...keys], text });
      };
    const report: Reporter = {
      path,
      error: at("error"),
      warn: at("warning"),
      add: (message) => messages.push(message),
    };
    rules[shape]?.(value as never, report, context);
  });
  return messages;
}
