import { parseCalendar } from "./calendar.js";
import type { ValueKind } from "./directives.js";
import { parseUnitName } from "./names.js";
import { parseInteger, parseLimit, parseShare, parseSize, parseUnsigned } from "./quantity.js";
import { isSocketAddress } from "./socket-address.js";
import { unknownSpecifier } from "./specifiers.js";
import { parseBoolean, parseSignal, parseSpan, splitWords } from "./value.js";

/**
 * What systemd does about an invalid value:
 *
 * - `ignored`: it ignores the value, or one word of it;
 * - `bad-setting`: it loads the unit, but never starts it, and skips the rest of the file;
 * - `error`: it doesn't load the unit;
 * - `obsolete`: it accepts the value with a warning;
 * - `none`: it accepts the value as it is written, with a warning.
 */
export type ValueEffect = "ignored" | "bad-setting" | "error" | "obsolete" | "none";

/** An invalid value, or an invalid part of one. */
export interface ValueProblem {
  /** The invalid part. */
  readonly found: string;
  /** What systemd expects instead, and what to write. */
  readonly expected: string;
  readonly effect: ValueEffect;
}

/** The assignment that a value belongs to. */
export interface ValueContext {
  readonly key: string;
  /** Expands specifiers. Null if one is unknown. */
  readonly expand: (text: string) => string | null;
}

type Rule = (value: string, context: ValueContext) => readonly ValueProblem[];

/**
 * Checks a value as systemd 252 does when it reads a unit file. Values of the kinds `other`, `text`
 * and `command` have no rules of their own here, but the specifiers of `text` are checked.
 */
export function checkValue(
  kind: ValueKind,
  value: string,
  context: ValueContext,
): readonly ValueProblem[] {
  return RULES[kind]?.(value, context) ?? NO_PROBLEMS;
}

const NO_CONTEXT: ValueContext = { key: "", expand: (text) => text };
const NO_PROBLEMS: readonly ValueProblem[] = [];

const problem = (
  found: string,
  expected: string,
  effect: ValueEffect = "ignored",
): readonly ValueProblem[] => [{ found, expected, effect }];

/** The problem of a text whose specifiers cannot be expanded. */
export function specifierProblem(text: string, effect: ValueEffect = "ignored"): ValueProblem {
  const found = unknownSpecifier(text) ?? text;
  return { found, expected: "a specifier that exists, or %% for a percent sign", effect };
}

/** A rule for the value as it is written. */
const test =
  (isValid: (value: string) => boolean, expected: string): Rule =>
  (value) =>
    isValid(value) ? NO_PROBLEMS : problem(value, expected);

/** A rule for the value after specifiers are expanded. */
const expanded =
  (rule: Rule, effect: ValueEffect = "ignored"): Rule =>
  (value, context) => {
    const text = context.expand(value);
    return text === null ? [specifierProblem(value, effect)] : rule(text, context);
  };

/** Applies a rule to each word. Quotes group words, unless `plain` is set. */
const words =
  (rule: Rule, plain = false): Rule =>
  (value, context) => {
    const list = plain ? plainWords(value) : splitWords(value);
    if (list === null) return problem(value, "a closing quote");
    return list.flatMap((word) => rule(word, context));
  };

/** Words separated by whitespace, without regard to quotes and backslashes. */
const plainWords = (value: string): string[] =>
  value.split(/[ \t\n\r]+/).filter((word) => word !== "");

/** An empty value resets the setting. */
const orEmpty =
  (rule: Rule): Rule =>
  (value, context) =>
    value === "" ? NO_PROBLEMS : rule(value, context);

const oneOf = (values: string): Rule => {
  const list = values.split(" ");
  return test((value) => list.includes(value), `one of ${list.join(", ")}`);
};

const inRange = (from: number, to: number): Rule =>
  test((value) => {
    const number = parseInteger(value);
    return number !== null && number >= from && number <= to;
  }, `a number from ${from} to ${to}`);

const isAbsolute = (path: string): boolean => path.startsWith("/");
const isNormal = (path: string): boolean => !path.split("/").includes("..");

const path = (effect: ValueEffect = "ignored"): Rule =>
  expanded((value) => {
    if (!isAbsolute(value)) return problem(value, "an absolute path", effect);
    return isNormal(value) ? NO_PROBLEMS : problem(value, "a path without ..", effect);
  }, effect);

const BOOLEAN = test((value) => parseBoolean(value) !== null, "yes or no");
const SPAN_TEXT = "a time span such as 90, 5min 20s or infinity";
const SPAN = test((value) => parseSpan(value) !== null, SPAN_TEXT);
const SIZE_TEXT = "a size such as 512M or 2G (suffixes K, M, G, T)";
const MEMORY_TEXT = "a size such as 512M or 2G, a share such as 50%, or infinity";

const booleanOr = (others: string): Rule => {
  const list = others.split(" ");
  return test(
    (value) => parseBoolean(value) !== null || list.includes(value),
    `yes, no or ${list.join(", ")}`,
  );
};

const serviceUnit: Rule = expanded(
  test((value) => parseUnitName(value)?.type === "service", "the name of a service"),
);

const unitName: Rule = expanded(
  test((word) => parseUnitName(word) !== null, "unit names with a suffix, separated by spaces"),
);

/** A directive with a successor. Its value is checked too. */
const obsolete =
  (successor: string, rule: Rule): Rule =>
  (value, context) => [
    { found: value, expected: `${successor}, which replaces ${context.key}=`, effect: "obsolete" },
    ...rule(value, context),
  ];

const memory = (minimum: number): Rule =>
  orEmpty(
    test((value) => {
      if (value === "infinity") return true;
      const share = parseShare(value);
      const size = share ?? parseSize(value);
      return size !== null && size >= minimum && (share === null || share <= 10_000);
    }, MEMORY_TEXT),
  );

/** `memory`, with the notice for MemoryLimit= that systemd only gives for a valid value. */
const memoryLimit: Rule = (value, context) => {
  const problems = memory(1)(value, context);
  return problems.length > 0 ? problems : obsolete("MemoryMax=", () => NO_PROBLEMS)(value, context);
};

const LIMITS = {
  limitCount: ["count", "a number, SOFT:HARD or infinity"],
  limitSize: ["bytes", "a size such as 64M, SOFT:HARD or infinity"],
  limitSeconds: ["seconds", "a time span, SOFT:HARD or infinity"],
  limitMicroseconds: ["microseconds", "a time span, SOFT:HARD or infinity"],
  limitNice: ["nice", "a nice level from -20 to +19 with its sign, or a number up to 40"],
} as const;

const limit = (kind: keyof typeof LIMITS): Rule => {
  const [unit, expected] = LIMITS[kind];
  return (value) => {
    const parsed = parseLimit(value, unit);
    if (parsed === null) return problem(value, expected);
    const { soft, hard } = parsed;
    return soft > hard ? problem(value, "a soft limit up to the hard limit") : NO_PROBLEMS;
  };
};

/** A user or group, by name or ID (valid_user_group_name with VALID_USER_RELAX). */
const user: Rule = expanded((name, { key }) => {
  const id = /^-?[0-9]+$/.test(name) ? Number(name) : null;
  const isId = id !== null && id >= 0 && id < 2 ** 32 - 1 && id !== 65_535;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: systemd refuses them
  const isName = id === null && !/^\.{0,2}$|[:/\x00-\x1f\x7f]|^\s|\s$/.test(name);
  if (!isId && !isName) return problem(name, "the name or ID of a user or group", "bad-setting");
  return name === "nobody" && key === "User"
    ? problem(name, "a user of its own, because other services use nobody too", "obsolete")
    : NO_PROBLEMS;
}, "bad-setting");

const workingDirectory: Rule = (value, context) => {
  const optional = value.startsWith("-");
  const directory = optional ? value.slice(1) : value;
  if (directory === "~") return NO_PROBLEMS;
  return path(optional ? "ignored" : "bad-setting")(directory, context);
};

const OUTPUTS =
  "inherit null tty journal journal+console kmsg kmsg+console socket fd syslog syslog+console";

const output: Rule = (value, context) => {
  if (value.startsWith("syslog") && OUTPUTS.split(" ").includes(value)) {
    const expected = `${value.replace("syslog", "journal")}, which systemd uses instead`;
    return problem(value, expected, "obsolete");
  }
  if (value.startsWith("fd:")) return NO_PROBLEMS;
  const file = /^(?:file|append|truncate):(.*)$/s.exec(value);
  if (file !== null) return path()(file[1] ?? "", context);
  const known = "journal, null, inherit, tty, kmsg, socket, fd, file:/PATH or append:/PATH";
  return test((name) => OUTPUTS.split(" ").includes(name), known)(value, context);
};

const input: Rule = (value, context) => {
  if (value.startsWith("fd:")) return NO_PROBLEMS;
  if (value.startsWith("file:")) return path()(value.slice(5), context);
  return oneOf("null tty tty-force tty-fail data socket fd file")(value, context);
};

/** A log level or facility, by name or number. */
const logCode = (names: string, largest: number): Rule => {
  const list = names.split(" ");
  return test(
    (value) => {
      const number = parseUnsigned(value);
      return list.includes(value) || (number !== null && number <= largest);
    },
    `one of ${list.join(", ")}`,
  );
};

/** A class or policy by name. systemd accepts any number too. */
const nameOrNumber = (names: string): Rule => {
  const list = names.split(" ");
  const isValid = (value: string) => list.includes(value) || parseUnsigned(value) !== null;
  return orEmpty(test(isValid, `one of ${list.join(", ")}`));
};

const CONTROLLERS =
  "cpu cpuacct cpuset io blkio memory devices pids bpf-firewall bpf-devices bpf-foreign " +
  "bpf-socket-bind bpf-restrict-network-interfaces";

const delegate: Rule = (value, context) =>
  parseBoolean(value) !== null ? NO_PROBLEMS : words(oneOf(CONTROLLERS))(value, context);

const deviceAllow: Rule = expanded((value) => {
  const [device = "", ...rights] = plainWords(value);
  if (!/^(?:\/dev\/|\/run\/systemd\/inaccessible\/|block-|char-)/.test(device)) {
    return problem(device, "a path below /dev, or char-NAME or block-NAME");
  }
  return /^[rwm]*$/.test(rights.join(" "))
    ? NO_PROBLEMS
    : problem(rights.join(" "), "rights from the letters r, w and m");
});

/** A directory that systemd creates, such as RuntimeDirectory=. */
const ownDirectory: Rule = expanded((value, { key }) => {
  if (isAbsolute(value)) return problem(value, `a path relative to the directory of ${key}=`);
  return isNormal(value) && value !== "." ? NO_PROBLEMS : problem(value, "a path without ..");
});

const sandboxPath: Rule = (value, context) => path()(value.replace(/^-?\+?/, ""), context);

const ADDRESS =
  /^(?:any|localhost|link-local|multicast|(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$|\/)|(?=$|\/))){4}(?:\/(?:3[0-2]|[12]?\d))?|[0-9a-fA-F]*:[0-9a-fA-F:.]*(?:\/(?:12[0-8]|1[01]\d|\d{1,2}))?)$/;

const NAMESPACES = "cgroup ipc net mnt pid user uts";

const namespaces: Rule = (value, context) => {
  if (value === "" || parseBoolean(value) !== null) return NO_PROBLEMS;
  const list = plainWords(value.replace(/^~/, ""));
  const known = NAMESPACES.split(" ");
  if (list.every((word) => known.includes(word))) return NO_PROBLEMS;
  return booleanOr(`a list of ${known.join(" ")}`)(value, context);
};

const FAMILIES =
  /^AF_(?:UNSPEC|UNIX|LOCAL|INET6?|AX25|IPX|APPLETALK|NETROM|BRIDGE|ATMPVC|X25|ROSE|DECnet|NETBEUI|SECURITY|KEY|NETLINK|ROUTE|PACKET|ASH|ECONET|ATMSVC|RDS|SNA|IRDA|PPPOX|WANPIPE|LLC|IB|MPLS|CAN|TIPC|BLUETOOTH|IUCV|RXRPC|ISDN|PHONET|IEEE802154|CAIF|ALG|NFC|VSOCK|KCM|QIPCRTR|SMC|XDP|MCTP)$/;

const addressFamilies: Rule = (value, context) =>
  value === "none"
    ? NO_PROBLEMS
    : words(test((word) => FAMILIES.test(word), "families such as AF_INET, or none"))(
        value.replace(/^~/, ""),
        context,
      );

const ARCHITECTURES =
  "native alpha arc arc-be arm arm64 ia64 loongarch64 m68k mips mips-le mips64 mips64-le " +
  "mips64-le-n32 mips64-n32 parisc parisc64 ppc ppc64 ppc64-le riscv32 riscv64 s390 s390x tilegx " +
  "x32 x86 x86-64";

const isVariable = (name: string): boolean => /^[A-Za-z_][A-Za-z0-9_]*$/.test(name);
const isAssignment = (word: string): boolean => /^[A-Za-z_][A-Za-z0-9_]*=/.test(word);

/** A list of CPUs such as `0-3 5,7`. */
const cpus: Rule = expanded((value) => {
  if (value === "numa") return NO_PROBLEMS;
  return value.split(/[\s,]+/).flatMap((word) => {
    if (word === "") return [];
    const [, first = "", last = first] = /^([0-9]+)(?:-([0-9]+))?$/.exec(word) ?? [];
    const isValid = first !== "" && Number(last) >= Number(first);
    return isValid ? [] : problem(word, "CPU numbers and ranges such as 0-3");
  });
});

const isDocumentation = (url: string): boolean =>
  /^(?:https?:\/\/|file:\/|info:|man:)[\x20-\x7e]+$/.test(url);

/** Paths of conditions may begin with `|` and `!`. */
const conditionPath: Rule = orEmpty((value, context) =>
  path()(value.replace(/^\|?!?/, ""), context),
);

const IP_TOS = "low-delay throughput reliability low-cost";

const listen: Rule = orEmpty(
  expanded((value, { key }) => {
    if (isSocketAddress(value)) {
      const local = key !== "ListenSequentialPacket" || /^[/@]/.test(value);
      return local ? NO_PROBLEMS : problem(value, "the path of a UNIX socket");
    }
    return problem(value, "a port, IPV4:PORT, [IPV6]:PORT or the path of a UNIX socket");
  }),
);

const NETLINK =
  "route firewall inet-diag nflog xfrm selinux iscsi audit fib-lookup netfilter ip6-fw " +
  "dnrtmsg kobject-uevent generic scsitransport ecryptfs rdma";

const netlink: Rule = orEmpty(
  expanded((value) => {
    const [family = "", group = "0", ...rest] = plainWords(value);
    const known = NETLINK.split(" ").includes(family) || parseUnsigned(family) !== null;
    const isValid = known && parseUnsigned(group) !== null && rest.length === 0;
    return isValid ? NO_PROBLEMS : problem(value, "a netlink family such as route, and a group");
  }),
);

/** `SOURCE[:TARGET[:OPTIONS]]`. */
const bindPath: Rule = expanded((value, context) => {
  const [source = "", target = "/", options = "rbind"] = value.replace(/^-/, "").split(":");
  const wrong = [...path()(source, context), ...path()(target, context)].slice(0, 1);
  if (wrong.length > 0) return wrong;
  return /^(?:no)?rbind$/.test(options) ? NO_PROBLEMS : problem(options, "rbind or norbind");
});

/** The value for one device, such as `/dev/sda 5M`. */
const forDevice =
  (isValid: (value: string) => boolean, expected: string): Rule =>
  (value) => {
    const [device = "", ...rest] = plainWords(value);
    const example = `a device and ${expected}, separated by a space`;
    return device !== "" && isValid(rest.join(" ")) ? NO_PROBLEMS : problem(value, example);
  };

const isBandwidth = (value: string): boolean => value === "infinity" || parseSize(value) !== null;
const deviceLimit = forDevice(isBandwidth, "a limit such as 5M");

/** The context that a security module gives the process. `-` makes an error harmless. */
const label: Rule = (value, context) =>
  expanded(() => NO_PROBLEMS, value.startsWith("-") ? "ignored" : "bad-setting")(value, context);

const CALL_GROUPS =
  "aio basic-io chown clock cpu-emulation debug default file-system io-event ipc keyring known " +
  "memlock module mount network-io obsolete pkey privileged process raw-io reboot resources " +
  "sandbox setuid signal swap sync system-service timer";

/** Names of system calls are not checked, only their form. */
const systemCalls: Rule = (value, context) =>
  words(
    test((word) => {
      const [, group = "", name = ""] = /^(@?)([a-z0-9_-]+)(?::[A-Za-z0-9]+)?$/.exec(word) ?? [];
      return name !== "" && (group === "" || CALL_GROUPS.split(" ").includes(name));
    }, "system calls or groups such as @system-service, separated by spaces"),
  )(value.replace(/^~/, ""), context);

const UNSIGNED = test((value) => parseUnsigned(value) !== null, "a number without a sign");
const INTEGER = test((value) => parseInteger(value) !== null, "a number");
const TEXT = expanded(() => NO_PROBLEMS);

const RULES: Readonly<Partial<Record<ValueKind, Rule>>> = {
  addressFamilies,
  addressPrefixes: words(
    test((word) => ADDRESS.test(word), "addresses such as 10.0.0.0/8, or localhost, or any"),
  ),
  architectures: words(oneOf(ARCHITECTURES)),
  assignments: words(
    expanded(
      test((word) => isVariable(word) || isAssignment(word), "names of variables, or NAME=VALUE"),
    ),
  ),
  bindPaths: words(bindPath),
  blockIoLimit: obsolete("the IO…= settings", orEmpty(deviceLimit)),
  blockIoWeight: orEmpty(inRange(10, 1_000)),
  boolean: BOOLEAN,
  busName: expanded(
    test(
      (value) => /^(?::[\w.-]+|[A-Za-z_-][\w-]*(?:\.[A-Za-z_-][\w-]*)+)$/.test(value),
      "a D-Bus name such as org.example.Service",
    ),
  ),
  calendar: orEmpty(
    expanded(
      test(
        (value) => parseCalendar(value) !== null,
        "a calendar event such as daily or Mon *-*-* 02:00 (not a cron expression)",
      ),
    ),
  ),
  collectMode: oneOf("inactive inactive-or-failed"),
  conditionPath,
  count: UNSIGNED,
  countOrEmpty: orEmpty(UNSIGNED),
  cpuPolicy: nameOrNumber("other batch idle fifo rr"),
  cpuPriority: inRange(0, 99),
  cpuQuota: orEmpty(test((value) => (parseShare(value) ?? 0) > 0, "a share of a CPU such as 50%")),
  cpuShares: obsolete("CPUWeight=", orEmpty(inRange(2, 262_144))),
  cpuWeight: orEmpty((value, context) =>
    value === "idle" ? NO_PROBLEMS : inRange(1, 10_000)(value, context),
  ),
  cpus,
  delegate,
  deviceAllow: orEmpty(deviceAllow),
  deviceLimit: orEmpty(deviceLimit),
  deviceWeight: orEmpty(
    forDevice((value) => inRange(1, 10_000)(value, NO_CONTEXT).length === 0, "a weight"),
  ),
  devicePolicy: oneOf("auto closed strict"),
  directories: words(ownDirectory),
  documentation: expanded(
    words(test(isDocumentation, "URLs that begin with http://, https://, file:/, info: or man:")),
  ),
  emergencyAction: oneOf(
    "none reboot reboot-force reboot-immediate poweroff poweroff-force poweroff-immediate exit " +
      "exit-force",
  ),
  environment: words(
    expanded(test(isAssignment, 'NAME=VALUE; put quotes around the whole, as in "NAME=a b"')),
  ),
  environmentFile: orEmpty((value, context) => path()(value.replace(/^-/, ""), context)),
  exitStatus: orEmpty(inRange(0, 255)),
  exitType: oneOf("main cgroup"),
  fatalBoolean: (value) =>
    parseBoolean(value) === null ? problem(value, "yes or no", "bad-setting") : NO_PROBLEMS,
  input,
  integer: INTEGER,
  ioClass: nameOrNumber("none realtime best-effort idle"),
  ioPriority: orEmpty(inRange(0, 7)),
  ioWeight: orEmpty(inRange(1, 10_000)),
  ipTos: orEmpty(nameOrNumber(IP_TOS)),
  ipv6Only: booleanOr("default both ipv6-only"),
  jobMode: oneOf(
    "fail replace replace-irreversibly isolate flush ignore-dependencies ignore-requirements " +
      "triggering",
  ),
  keyringMode: oneOf("inherit private shared"),
  killMode: (value, context) =>
    value === "none"
      ? problem(value, "mixed or control-group, because none leaves processes behind", "obsolete")
      : orEmpty(oneOf("control-group mixed process none"))(value, context),
  label: orEmpty(label),
  limitCount: limit("limitCount"),
  limitMicroseconds: limit("limitMicroseconds"),
  limitNice: limit("limitNice"),
  limitSeconds: limit("limitSeconds"),
  limitSize: limit("limitSize"),
  listen,
  listenPath: orEmpty(path()),
  logFacility: logCode(
    "kern user mail daemon auth syslog lpr news uucp cron authpriv ftp local0 local1 local2 " +
      "local3 local4 local5 local6 local7",
    127,
  ),
  logField: words(
    expanded(test((word) => /^[A-Z][A-Z0-9_]*=/.test(word), "NAME=VALUE with an upper-case name")),
  ),
  logLevel: logCode("emerg alert crit err warning notice info debug", 7),
  memory: memory(0),
  memoryLimit,
  memoryMax: memory(1),
  mode: test(
    (value) => /^[0-7]+$/.test(value) && Number.parseInt(value, 8) <= 0o7777,
    "an octal mode such as 0644",
  ),
  mountFlags: orEmpty(oneOf("shared slave private")),
  mountsFor: words(path()),
  namespaces,
  netlink,
  nice: orEmpty(inRange(-20, 19)),
  notifyAccess: oneOf("none main exec all"),
  obsoleteUnits: (value, context) =>
    obsolete(`${context.key.replace("Overridable", "")}=`, words(unitName, true))(value, context),
  oomPolicy: oneOf("continue stop kill"),
  oomScore: orEmpty(inRange(-1_000, 1_000)),
  output,
  path: orEmpty(path()),
  pathSpec: orEmpty(path()),
  paths: words(sandboxPath),
  pidFile: orEmpty(
    expanded((value) =>
      isNormal(value) ? NO_PROBLEMS : problem(value, "a path without ..", "error"),
    ),
  ),
  procSubset: oneOf("all pid"),
  protectProc: oneOf("noaccess invisible ptraceable default"),
  protectHome: booleanOr("read-only tmpfs"),
  protectSystem: booleanOr("full strict"),
  restart: oneOf("no on-success on-failure on-abnormal on-watchdog on-abort always"),
  rootPath: orEmpty(path("bad-setting")),
  serviceType: oneOf("simple exec forking oneshot dbus notify idle"),
  signal: test((value) => parseSignal(value) !== null, "a signal such as SIGTERM"),
  size: test((value) => parseSize(value) !== null, SIZE_TEXT),
  slice: expanded(test((value) => parseUnitName(value)?.type === "slice", "the name of a slice")),
  socketProtocol: oneOf("udplite sctp"),
  socketService: serviceUnit,
  sockets: words(
    expanded(test((word) => parseUnitName(word)?.type === "socket", "names of sockets")),
    true,
  ),
  span: SPAN,
  symlinks: expanded(words(path())),
  systemCalls,
  temporaryFiles: words((value, context) => path()(value.split(":", 1)[0] ?? "", context)),
  tasks: orEmpty(
    test((value) => {
      const share = parseShare(value);
      if (share !== null) return share <= 10_000;
      return value === "infinity" || (parseInteger(value) ?? 0) > 0;
    }, "a number, a share such as 10%, or infinity"),
  ),
  text: TEXT,
  timeoutFailureMode: oneOf("terminate abort kill"),
  timer: orEmpty(expanded(SPAN)),
  units: words(unitName, true),
  user: orEmpty(user),
  users: words(user),
  utmpMode: oneOf("init login user"),
  variables: words(expanded(test(isVariable, "names of variables, separated by spaces"))),
  workingDirectory: orEmpty(workingDirectory),
};
