/** What an error is about. `link` and `certificate` concern two sides, so they don't say which host is at fault. */
export type ErrorSubject = "host" | "data" | "settings" | "certificate" | "link";

/** An error that reads alike in all programs, because the kernel, a library or etcd words it. */
export interface KnownError {
  /** As facts store it. */
  readonly name: string;
  readonly subject: ErrorSubject;
  readonly pattern: RegExp;
  /** The kind of root cause that it names; "" if it is an effect, or has too many causes. */
  readonly cause: string;
  /** What it means, as a clause after "because". */
  readonly meaning: string;
}

type Row = readonly [name: string, cause: string, meaning: string, ...patterns: RegExp[]];

const about = (subject: ErrorSubject, rows: readonly Row[]): KnownError[] =>
  rows.map(([name, cause, meaning, ...patterns]) => {
    const pattern = new RegExp(patterns.map(({ source }) => source).join("|"), "i");
    return { name, subject, pattern, cause, meaning };
  });

/** Where several match the same words, the first decides. */
const ERRORS: readonly KnownError[] = [
  ...about("host", [
    // inotify, keyrings and cgroups report their limits with the numbers of a full disk and of too many files.
    [
      "inotify-limit",
      "inotify-limit",
      "the limit of inotify watches or instances was reached",
      /(?:inotify|fsnotify|\bwatch(?:er)?\b).{0,300}(?:no space left|(?<!(?:socket|accept4?): )too many open files)|inotify \w+ limit/,
    ],
    [
      "kernel-limit",
      "resource-limit",
      "a limit of the kernel was reached",
      /(?:keyring|session key|semget|shmget|semaphores|\/sys\/fs\/cgroup).{0,300}(?:no space left|quota exceeded)|nf_conntrack: table full/,
      /file too large|failed to create new OS thread|(?:fork|pthread_create).{0,100}resource temporarily unavailable/,
    ],
    [
      "disk-full",
      "disk-full",
      "a disk was full",
      /no space left on device|disk quota exceeded|\bENOSPC\b/,
    ],
    [
      "disk-error",
      "disk-error",
      "a disk failed",
      /input\/output error(?<! \/(?:proc|sys|dev\/(?:pt|tty|std|console))\S{0,200} input.output error)|structure needs cleaning/,
    ],
    // The kernel remounts a disk that fails, but many file systems are read-only on purpose.
    ["read-only", "", "a file system was read-only", /read-only file system/],
    [
      "file-limit",
      "file-limit",
      "the limit of open files was reached",
      /too many open files|file descriptor limit.{0,40}too low/,
    ],
    ["memory-limit", "memory-limit", "the kernel refused memory", /cannot allocate memory/],
    ["out-of-memory", "out-of-memory", "memory ran out", /out of memory|OutOfMemoryError/],
    ["port-in-use", "port-in-use", "a port was in use", /address already in use|bind: address al/],
    ["address-missing", "", "an address was missing", /cannot assign requested address/],
    [
      "locked",
      "data-dir-locked",
      "another process had locked the data",
      /file already locked|another etcd process is|db file is flocked|cannot lock data dir/,
    ],
    [
      "kernel-feature",
      "kernel-feature-missing",
      "the kernel lacks a feature, or it is switched off",
      /failed to find \w+ cgroup|cgroups?.{0,40}(?:not|isn't) mounted|mountpoint for \w+ not found/,
      /modprobe: FATAL: Module|do you need to insmod|(?:address family|protocol) not supported|function not implemented/,
      /missing (?:required )?(?:cgroups|controllers)|\/proc\/sys\/\S+: no such file|kernel module .{0,40}(?:missing|not loaded)/,
    ],
    [
      "forbidden",
      "permission-denied",
      "a permission was missing",
      // A firewall refuses packets with EPERM, a registry denies images that it lacks, and a node loses access to pods that have left.
      /permission denied|(?<!(?:send\w{2,4}|connect|write): )operation not permitted|(?<!alert |pull )access denied/,
      /is forbidden: User "?(?!\\?"?system:anonymous|.*no relationship found)/,
      /(?:auth|etcdserver): user name is empty/,
    ],
  ]),
  ...about("certificate", [
    [
      "not-yet-valid",
      "clock-skew",
      "a certificate was not valid yet by the clock of the host",
      /not yet valid: current time \S+ is before|certificate is not yet valid/,
    ],
    [
      "expired",
      "tls-expired",
      "a certificate had expired",
      /certificate has expired|tls: expired certificate|certificate (?:in \S+ )?is expired/,
    ],
    [
      "unknown-authority",
      "tls-wrong-certificate",
      "a certificate was signed by an unknown authority",
      /unknown (?:certificate )?authority|unable to get local issuer|self.signed certificate in|rsa: verification error/,
    ],
    [
      "wrong-name",
      "tls-wrong-certificate",
      "a certificate was for another name or address",
      /certificate is (?:not )?valid for|does not match any of DNSNames|contain any IP SANs|legacy Common Name|client certificate authentication failed/,
    ],
    [
      "wrong-usage",
      "tls-wrong-certificate",
      "a certificate was for another use",
      /incompatible key usage|private key does not match public key/,
    ],
    [
      "no-certificate",
      "tls-wrong-certificate",
      "a client had no certificate",
      /client didn't provide a certificate|tls: certificate required/,
    ],
    // Go before 1.21 answers every certificate that it refuses with this alert.
    ["bad-certificate", "", "a certificate was refused", /remote error: (?:tls: )?bad certificate/],
  ]),
  ...about("data", [
    ["quota", "quota-exceeded", "etcd's database was at its quota", /database space exceeded/],
    ["removed", "", "the member had been removed", /permanently removed from the cluster/],
    ["bootstrapped", "", "the cluster has the member already", /has already been bootstrapped/],
    // A new member's log has one entry for each member, so a short log is an empty one.
    ["log-empty", "data-dir-wiped", "its log was empty", /out of range \[lastIndex\(\d\)\]/],
    [
      "damaged",
      "data-corrupt",
      "its data was damaged",
      /is out of range \[(?:lastIndex|\d+, )|crc mismatch|wal: (?:file not found|max entry size|snapshot)/,
      /backend from snapshot|snapshot file doesn't exist|of the backend is missing/,
      /freepages: failed|invalid database\b(?! \w)|(?<!\w )checksum error|page \d+ already freed|Page expected|invalid (?:freelist )?page\b/,
      /read wal error|failed to read WAL|checkInitialHashKV|data inconsistency|database disk image is malformed|checkpoint is corrupted/,
    ],
    [
      "downgraded",
      "etcd-downgraded",
      "etcd was older than the version of its cluster",
      /cluster cannot be downgraded|invalid downgrade/,
    ],
    [
      "address-changed",
      "address-changed",
      "the cluster knows the member by another address",
      /not a member of the etcd cluster/,
    ],
  ]),
  ...about("link", [
    [
      "no-such-host",
      "dns-failure",
      "a name could not be resolved",
      /no such host|server misbehaving|name or service not known|failure in name resolution/,
      /could(?: not|n't) resolve host|\blookup \S+ on \S+:53: |getaddrinfo E/,
    ],
    [
      "not-tls",
      "tls-mismatch",
      "one side used TLS and the other did not",
      /does not look like a TLS handshake|HTTP response to HTTPS|malformed HTTP response \\?"\\+x15|HTTP request to an HTTPS/,
    ],
    [
      "no-route",
      "network",
      "a host could not be reached",
      /no route to host|(?:network|host) is unreachable/,
    ],
  ]),
  ...about("settings", [
    [
      "settings",
      "bad-configuration",
      "its settings were refused",
      /flag provided but not defined|unknown (?:shorthand )?(?:flag|option|directive)|unrecognized option|invalid (?:value|argument) \S+ for \S* ?flag/,
      /misconfiguration|config(?:uration)? validation|validating (?:\w+ )?config|(?:invalid|bad) (?:\w+ )?config(?:uration)?\b|unable to configure|(?:config|\.conf|\.toml).{0,100}syntax error|syntax error.{0,100}(?:config|\.conf|\.toml)|error converting YAML|yaml: (?:line|unmarshal)/,
      /(?:error|failed|unable|cannot|could not)[\w ]{0,12}(?:pars|load|read|validat)\w* (?:\w+ ){0,2}(?<!cni |container |image )config(?! ?map)|(?<!-)config(?:uration)?\b(?!-|\.go)\S* (?:file )?(?:\S+ )?(?:test failed|error|is invalid)/,
      // Decoders of settings, and Go's parsers of addresses.
      /strict decoding error|unknown field \\?"|\btoml: |unrecognized feature gate|required flag|mutually exclusive/,
      /missing port in address|URL scheme must be|expected IP in URL|invalid CIDR|unsupported protocol scheme/,
      /code = Unimplemented desc = unknown service|cgroup driver.{0,40}different from/,
      /running with swap on|failed to run Kubelet: (?:invalid|no client provided)/,
      /(?:error verifying|failed to verify) flags|couldn't find local name|--initial-cluster|error validating peerURLs/,
      /conflicting environment variable|multiple discovery or bootstrap flags|(?:pem|crt|key): no such file|private key does not match/,
    ],
    // etcd writes the first after a failed bootstrap as after a loss of data, and the second after any error.
    [
      "bootstrap-failed",
      "",
      "an earlier start had failed",
      /has previously registered with|was used, but failed to bootstrap/,
    ],
    [
      "discovery",
      "discovery-failed",
      "the discovery of members failed",
      /(?:^|[^a-z]\s)discovery: |discovery token|discovery service/,
    ],
  ]),
  ...about("link", [
    ["leaving", "", "the peer was shutting down", /failed to find local node/],
    [
      "refused",
      "",
      "a connection was refused",
      /connection refused|failed to dial .*connection reset/,
    ],
    ["broken", "", "a connection broke", /unexpected EOF|connection reset|broken pipe/],
    ["closed", "", "a connection was closed", /^EOF$/],
    ["not-connected", "", "no connection came about", /dial tcp.*(?:i\/o timeout|timed out)/],
    [
      "silent",
      "",
      "no reply came in time",
      /i\/o timeout|timed out|Client\.Timeout|deadline exceeded|handshake timeout/,
    ],
  ]),
];

/** Patterns see only this much of a text, which limits the time that they can take. */
const READ_MAX = 2_000;

/** Whether an error explains the one that wraps it. A lookup that timed out has still failed, but settings that never arrived were not refused. */
function explains(inner: KnownError, outer: KnownError): boolean {
  if (inner === outer || inner.subject === "settings") return false;
  // A parser reports a file that ends early in the words of a broken connection.
  return inner.cause !== "" || (outer.name === "settings" && !/broken|closed/.test(inner.name));
}

/** Follows a chain such as `what failed: why: why that` from one of its errors to the end. */
function innermost(outer: KnownError, text: string): KnownError {
  const found = outer.pattern.exec(text);
  const after = found === null ? "" : text.slice(found.index + found[0].length);
  const wrapped = /^[^;]*?: ([^;]*)/.exec(after)?.[1];
  if (wrapped === undefined) return outer;
  const inner = ERRORS.find((error) => error.pattern.test(wrapped));
  return inner !== undefined && explains(inner, outer) ? innermost(inner, wrapped) : outer;
}

/** The innermost error that a text reports, of any subject or of some; null if it has none that is known. */
export function errorIn(text: string, ...subjects: readonly ErrorSubject[]): KnownError | null {
  const ends =
    text.length <= READ_MAX ? text : `${text.slice(0, READ_MAX / 2)} ${text.slice(-READ_MAX / 2)}`;
  const isAsked = ({ subject }: KnownError) => subjects.length === 0 || subjects.includes(subject);
  const outer = ERRORS.find((error) => isAsked(error) && error.pattern.test(ends));
  const error = outer && innermost(outer, ends);
  return error !== undefined && isAsked(error) ? error : null;
}

/** The error with a name that a fact stores. */
export const errorNamed = (name: string): KnownError | null =>
  ERRORS.find((error) => error.name === name) ?? null;
