/**
 * Node's modules, globals and functions, as of version 26. A function that is missing here is refused, and fails
 * `built-ins.test.ts` until somebody has decided what it is.
 */
import { FILE_CALLS } from "../../files/index.js";

/** The members of a module or object. Each field has names with white space between them. */
export interface Members {
  /** The runtime replaces them. */
  readonly simulated?: string;
  /** They only compute, or do their I/O through functions that are simulated or refused. */
  readonly harmless?: string;
  /** They see the real machine, but too many packages need them. The manual lists them. */
  readonly real?: string;
  readonly refused?: string;
}

export const words = (text = ""): string[] => text.match(/\S+/g) ?? [];

/** Puts each name in place of the stars of `forms`. */
const inForms = (forms: string, names: string): string =>
  words(names)
    .map((name) => forms.replaceAll("*", name))
    .join(" ");

/** All their functions are harmless, so the runtime need not load them. */
export const HARMLESS_MODULES: readonly string[] = words(`
  ${inForms("_http_*", "agent client common incoming outgoing server")} _tls_common _tls_wrap
  ${inForms("_stream_*", "duplex passthrough readable transform wrap writable")}
  assert assert/strict async_hooks buffer cluster console constants diagnostics_channel domain events module
  path path/posix path/win32 punycode querystring readline readline/promises repl sea stream stream/consumers
  stream/promises stream/web string_decoder sys test test/reporters tty url util/types`);

const TIMERS = inForms("set* clear*", "Timeout Interval Immediate");
const PERFORMANCE = `Performance ${inForms("Performance*", "Entry Mark Measure Observer ObserverEntryList ResourceTiming")}`;
const INSPECTOR: Members = {
  harmless: "close url",
  real: "Session",
  refused: "open waitForDebugger",
};
const DNS: Members = {
  simulated: "lookup",
  harmless: "Resolver getDefaultResultOrder setDefaultResultOrder setServers",
  real: "getServers",
  refused: `lookupService reverse resolve ${inForms("resolve*", "4 6 Any Caa Cname Mx Naptr Ns Ptr Soa Srv Tlsa Txt")}`,
};

/** All their functions are refused, like those of an unknown module. */
export const REFUSED_MODULES: readonly string[] = words("ffi quic trace_events wasi");

export const MODULES: Readonly<Record<string, Members>> = {
  child_process: {
    harmless: "ChildProcess",
    refused: `_forkChild fork ${inForms("* *Sync", "exec execFile spawn")}`,
  },
  crypto: {
    simulated: `argon2 checkPrime decapsulate diffieHellman encapsulate generateKey generateKeyPair generatePrime hkdf
      pbkdf2 prng pseudoRandomBytes rng scrypt sign verify ${inForms("random*", "Bytes Fill FillSync Int UUID UUIDv7")}`,
    harmless: `${inForms("*Sync", "argon2 checkPrime hkdf pbkdf2 scrypt")}
      ${inForms("* create*", "Cipher Cipheriv Decipher Decipheriv DiffieHellman DiffieHellmanGroup ECDH Hash Hmac Sign Verify")}
      ${inForms("get*", "CipherInfo Ciphers Curves DiffieHellman Fips Hashes Macs RandomValues")}
      Certificate KeyObject X509Certificate createMac createPrivateKey createPublicKey createSecretKey hash parsePKCS12
      privateDecrypt privateEncrypt publicDecrypt publicEncrypt secureHeapUsed setFips timingSafeEqual`,
    real: "generateKeySync generateKeyPairSync generatePrimeSync setEngine",
  },
  dgram: { simulated: "createSocket", harmless: "Socket", refused: "_createSocketHandle" },
  dns: DNS,
  "dns/promises": DNS,
  fs: {
    simulated: inForms("* *Sync", `${FILE_CALLS.join(" ")} opendir`),
    harmless: `${inForms("* File* create*", "ReadStream WriteStream")} Dir Dirent Stats Utf8Stream _toUnixTimestamp
      globSync unwatchFile`,
    real: "statfsSync",
    refused: `${inForms("* *Sync", "cp lchmod mkstemp openAsBlob")} glob mkdtempDisposableSync statfs watch watchFile`,
  },
  "fs/promises": {
    simulated: `${FILE_CALLS.join(" ")} opendir`,
    refused: "cp glob lchmod mkdtempDisposable mkstemp statfs watch",
  },
  http: {
    harmless: `Agent ClientRequest CloseEvent IncomingMessage MessageEvent OutgoingMessage Server ServerResponse WebSocket
      _connectionListener createServer get request setMaxIdleHTTPParsers validateHeaderName validateHeaderValue
      isValidHeaderName isValidHeaderValue websocketMask websocketUnmask`,
    refused: "setGlobalProxyFromEnv",
  },
  http2: {
    harmless:
      "Http2ServerRequest Http2ServerResponse getDefaultSettings getPackedSettings getUnpackedSettings",
    refused: "connect createSecureServer createServer performServerHandshake",
  },
  https: { harmless: "Agent Server createServer get request" },
  inspector: INSPECTOR,
  "inspector/promises": INSPECTOR,
  net: {
    harmless: `BlockList Server Socket SocketAddress Stream _normalizeArgs _setSimultaneousAccepts connect createConnection
      createServer isIP isIPv4 isIPv6 ${inForms("get* set*", "DefaultAutoSelectFamily DefaultAutoSelectFamilyAttemptTimeout")}`,
    refused: "BoundSocket _TransferredBoundSocket _createServerHandle",
  },
  os: {
    simulated:
      "availableParallelism cpus freemem hostname loadavg networkInterfaces totalmem uptime",
    real: "arch endianness getPriority homedir machine platform release tmpdir type userInfo version",
    refused: "setPriority",
  },
  perf_hooks: {
    simulated: "eventLoopUtilization monitorEventLoopDelay",
    harmless: "createHistogram importHistogram",
    real: `${PERFORMANCE} createSlidingWindowHistogram timerify`,
  },
  process: {
    simulated: `abort chdir cpuUsage cwd emitWarning exit hrtime kill loadEnvFile memoryUsage threadCpuUsage umask uptime
      _getActiveHandles _getActiveRequests availableMemory constrainedMemory getActiveResourcesInfo resourceUsage`,
    // In a thread, Node itself throws if those of the last line would change anything.
    harmless: `_fatalException _rawDebug _tickCallback assert getBuiltinModule nextTick openStdin ref setSourceMapsEnabled unref
      ${inForms("*UncaughtExceptionCaptureCallback", "add has set")}
      disconnect initgroups send setegid seteuid setgid setgroups setuid`,
    real: "_linkedBinding binding dlopen getegid geteuid getgid getgroups getuid",
    refused: "_kill execve reallyExit",
  },
  // `sqlite.ts` keeps a database from reaching files, and gives it the simulated clock.
  sqlite: { harmless: "Database DatabaseSync Session Statement StatementSync", refused: "backup" },
  timers: { simulated: TIMERS, harmless: "enroll unenroll", refused: "_unrefActive active" },
  "timers/promises": { simulated: TIMERS },
  tls: {
    harmless: `SecureContext Server TLSSocket checkServerIdentity convertALPNProtocols createSecureContext getCACertificates
      getCertificateCompressionAlgorithms getCiphers setDefaultCACertificates`,
    refused: "connect createSecurePair createServer",
  },
  util: {
    harmless: `MIMEParams MIMEType TextDecoder TextEncoder _errnoException _exceptionWithHostPort _extend aborted callbackify
      convertProcessSignalToExitCode debug debuglog deprecate diff format formatWithOptions getCallSite getCallSites
      getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect log markPromiseAsHandled parseArgs parseEnv
      promisify setTraceSigInt stripVTControlCharacters styleText toUSVString transferableAbortController transferableAbortSignal
      ${inForms("is*", "Array Boolean Buffer Date DeepStrictEqual Error Function Null NullOrUndefined Number Object")}
      ${inForms("is*", "PartialDeepStrictEqual Primitive RegExp String Symbol Undefined")}`,
    refused: "debounce throttle",
  },
  v8: {
    harmless: `DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize
      isStringOneByteRepresentation serialize setFlagsFromString stopCoverage`,
    simulated: inForms("get*Statistics", "Heap HeapCode HeapSpace"),
    real: "getCppHeapStatistics GCProfiler getHeapSnapshot queryObjects startCpuProfile startHeapProfile",
    refused:
      "setHeapProfileNearHeapLimit setHeapSnapshotNearHeapLimit takeCoverage writeHeapSnapshot",
  },
  vm: {
    harmless:
      "Module Script SourceTextModule SyntheticModule compileFunction createScript isContext runInThisContext",
    real: "createContext measureMemory runInContext runInNewContext",
  },
  worker_threads: {
    // `strays.ts` catches the code that a channel resumes.
    harmless: `BroadcastChannel MessageChannel MessagePort getEnvironmentData isMarkedAsUntransferable markAsUncloneable
      markAsUntransferable moveMessagePortToContext receiveMessageOnPort setEnvironmentData`,
    refused: "Worker postMessageToThread",
  },
  zlib: {
    harmless: `${inForms("* create*", "Deflate DeflateRaw Gunzip Gzip Inflate InflateRaw Unzip")}
      ${inForms("* *Sync", "deflate deflateRaw gunzip gzip inflate inflateRaw unzip")}
      ${inForms("Brotli* createBrotli* brotli* brotli*Sync Zstd* createZstd* zstd* zstd*Sync", "Compress Decompress")}
      crc32 crc32c getMaxZipContentSize setMaxZipContentSize`,
    refused: "ZipBuffer ZipEntry ZipFile createZipArchive createZipArchiveSync zipFiles",
  },
};

/** `globalThis`, and the objects below it that have clocks or I/O, by their paths. */
export const GLOBALS: Readonly<Record<string, Members>> = {
  globalThis: {
    simulated: `${TIMERS} fetch`,
    // The runtime replaces the clocks, chance and I/O within those of the first line.
    harmless: `AbortSignal Date Intl Math SubtleCrypto Temporal WebAssembly console crypto localStorage performance process
      Array ArrayBuffer AsyncDisposableStack Atomics BigInt Boolean DataView DisposableStack Error Function Infinity Iterator JSON
      Map NaN Number Object Promise Proxy Reflect RegExp Set SharedArrayBuffer String Symbol WeakMap WeakSet
      ${inForms("*Error", "Aggregate Eval QuotaExceeded Range Reference Suppressed Syntax Type URI")}
      ${inForms("*Array", "BigInt64 BigUint64 Float16 Float32 Float64 Int8 Int16 Int32 Uint8 Uint8Clamped Uint16 Uint32")}
      ${inForms("*URI *URIComponent", "decode encode")} atob btoa escape eval gc global globalThis isFinite isNaN parseFloat
      parseInt queueMicrotask sessionStorage structuredClone undefined unescape
      AbortController Blob BroadcastChannel Buffer Crypto CryptoKey DOMException EventSource EventTarget FormData Headers
      MessageChannel MessagePort Navigator Request Response Storage URL URLPattern URLSearchParams WebSocket
      ${inForms("*Stream *StreamDefaultController", "Readable Transform Writable")} ${inForms("* *Stream", "TextDecoder TextEncoder")}
      ${inForms("ReadableStream*", "BYOBReader BYOBRequest DefaultReader")} ReadableByteStreamController
      WritableStreamDefaultWriter ByteLengthQueuingStrategy CountQueuingStrategy CompressionStream DecompressionStream`,
    real: `${PERFORMANCE} Event ${inForms("*Event", "Close Custom Error Message")} File FinalizationRegistry WeakRef navigator`,
  },
  "process.report": { real: "getReport", refused: "writeReport" },
  "Temporal.Now": {
    simulated: "instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO",
    real: "timeZone timeZoneId",
    refused: "plainDate plainDateTime zonedDateTime",
  },
};
