import { capitalised } from "../../../text/words/index.js";
import type { UnitType } from "./names.js";

/**
 * The form of a directive's value. `other`: the value isn't checked. `removed`: the directive no
 * longer has an effect. See `checkValue` for the rest.
 */
export type ValueKind = (typeof VALUE_KINDS)[number];

const VALUE_KINDS = [
  "addressFamilies",
  "addressPrefixes",
  "architectures",
  "assignments",
  "bindPaths",
  "blockIoLimit",
  "blockIoWeight",
  "boolean",
  "busName",
  "calendar",
  "collectMode",
  "command",
  "conditionPath",
  "count",
  "countOrEmpty",
  "cpuPolicy",
  "cpuPriority",
  "cpuQuota",
  "cpuShares",
  "cpuWeight",
  "cpus",
  "delegate",
  "deviceAllow",
  "devicePolicy",
  "deviceLimit",
  "deviceWeight",
  "directories",
  "documentation",
  "emergencyAction",
  "environment",
  "environmentFile",
  "exitStatus",
  "exitType",
  "fatalBoolean",
  "input",
  "integer",
  "ioClass",
  "ioPriority",
  "ioWeight",
  "ipTos",
  "ipv6Only",
  "jobMode",
  "keyringMode",
  "killMode",
  "limitCount",
  "limitMicroseconds",
  "limitNice",
  "limitSeconds",
  "limitSize",
  "label",
  "listen",
  "listenPath",
  "logFacility",
  "logField",
  "logLevel",
  "memory",
  "memoryLimit",
  "memoryMax",
  "mode",
  "mountFlags",
  "mountsFor",
  "namespaces",
  "netlink",
  "nice",
  "notifyAccess",
  "obsoleteUnits",
  "oomPolicy",
  "oomScore",
  "other",
  "output",
  "path",
  "pathSpec",
  "paths",
  "pidFile",
  "procSubset",
  "protectHome",
  "protectProc",
  "protectSystem",
  "removed",
  "restart",
  "rootPath",
  "serviceType",
  "signal",
  "size",
  "slice",
  "socketProtocol",
  "socketService",
  "sockets",
  "span",
  "statuses",
  "symlinks",
  "systemCalls",
  "tasks",
  "temporaryFiles",
  "text",
  "timeoutFailureMode",
  "timer",
  "trigger",
  "units",
  "user",
  "users",
  "utmpMode",
  "variables",
  "workingDirectory",
] as const;

type Table = Readonly<Partial<Record<ValueKind, string>>>;

/**
 * The directives of systemd 252 by section. Directives of several sections are grouped by topic.
 */
const TABLES = {
  Unit: {
    boolean:
      "StopWhenUnneeded RefuseManualStart RefuseManualStop AllowIsolate DefaultDependencies " +
      "IgnoreOnIsolate OnFailureIsolate",
    collectMode: "CollectMode",
    conditionPath:
      "ConditionPathExists ConditionPathExistsGlob ConditionPathIsDirectory " +
      "ConditionPathIsSymbolicLink ConditionPathIsMountPoint ConditionPathIsReadWrite " +
      "ConditionPathIsEncrypted ConditionDirectoryNotEmpty ConditionFileNotEmpty " +
      "ConditionFileIsExecutable ConditionNeedsUpdate AssertPathExists AssertPathExistsGlob " +
      "AssertPathIsDirectory AssertPathIsSymbolicLink AssertPathIsMountPoint " +
      "AssertPathIsReadWrite AssertPathIsEncrypted AssertDirectoryNotEmpty AssertFileNotEmpty " +
      "AssertFileIsExecutable AssertNeedsUpdate",
    count: "StartLimitBurst",
    emergencyAction: "FailureAction SuccessAction StartLimitAction JobTimeoutAction",
    jobMode: "OnSuccessJobMode OnFailureJobMode",
    documentation: "Documentation",
    exitStatus: "FailureActionExitStatus SuccessActionExitStatus",
    mountsFor: "RequiresMountsFor",
    obsoleteUnits: "RequiresOverridable RequisiteOverridable",
    path: "SourcePath",
    removed: "IgnoreOnSnapshot",
    span: "JobTimeoutSec JobRunningTimeoutSec StartLimitIntervalSec StartLimitInterval",
    text:
      "Description RebootArgument JobTimeoutRebootArgument ConditionFirstBoot ConditionArchitecture ConditionFirmware " +
      "ConditionVirtualization ConditionHost ConditionKernelCommandLine ConditionKernelVersion " +
      "ConditionCredential ConditionSecurity ConditionCapability ConditionACPower " +
      "ConditionMemory ConditionCPUFeature ConditionCPUs ConditionEnvironment ConditionUser " +
      "ConditionGroup ConditionControlGroupController ConditionOSRelease " +
      "ConditionMemoryPressure ConditionCPUPressure ConditionIOPressure AssertFirstBoot " +
      "AssertArchitecture AssertVirtualization AssertHost AssertKernelCommandLine " +
      "AssertKernelVersion AssertCredential AssertSecurity AssertCapability AssertACPower " +
      "AssertMemory AssertCPUFeature AssertCPUs AssertEnvironment AssertUser AssertGroup " +
      "AssertControlGroupController AssertOSRelease AssertMemoryPressure AssertCPUPressure " +
      "AssertIOPressure",
    units:
      "Requires Requisite Wants BindsTo BindTo Upholds Conflicts Before After OnSuccess " +
      "OnFailure PropagatesReloadTo PropagateReloadTo ReloadPropagatedFrom PropagateReloadFrom " +
      "PropagatesStopTo StopPropagatedFrom PartOf JoinsNamespaceOf",
  },
  Service: {
    boolean: "PermissionsStartOnly RootDirectoryStartOnly RemainAfterExit GuessMainPID NonBlocking",
    command: "ExecCondition ExecStartPre ExecStart ExecStartPost ExecReload ExecStop ExecStopPost",
    count: "StartLimitBurst FileDescriptorStoreMax",
    exitType: "ExitType",
    notifyAccess: "NotifyAccess",
    emergencyAction: "StartLimitAction FailureAction",
    busName: "BusName",
    oomPolicy: "OOMPolicy",
    pidFile: "PIDFile",
    sockets: "Sockets",
    path: "USBFunctionDescriptors USBFunctionStrings",
    removed: "SysVStartPriority BusPolicy",
    restart: "Restart",
    serviceType: "Type",
    span:
      "RestartSec TimeoutSec TimeoutStartSec TimeoutStopSec TimeoutAbortSec RuntimeMaxSec " +
      "RuntimeRandomizedExtraSec WatchdogSec StartLimitInterval",
    statuses: "RestartPreventExitStatus RestartForceExitStatus SuccessExitStatus",
    text: "RebootArgument",
    timeoutFailureMode: "TimeoutStartFailureMode TimeoutStopFailureMode",
  },
  Socket: {
    boolean:
      "Accept FlushPending Writable KeepAlive NoDelay FreeBind Transparent Broadcast " +
      "PassCredentials PassSecurity PassPacketInfo ReusePort RemoveOnStop SELinuxContextFromNet",
    command: "ExecStartPre ExecStartPost ExecStopPre ExecStopPost",
    count: "Backlog MaxConnections MaxConnectionsPerSource KeepAliveProbes TriggerLimitBurst",
    mode: "SocketMode DirectoryMode",
    integer: "Priority IPTTL Mark MessageQueueMaxMessages MessageQueueMessageSize",
    ipTos: "IPTOS",
    ipv6Only: "BindIPv6Only",
    listen: "ListenStream ListenDatagram ListenSequentialPacket",
    listenPath: "ListenFIFO ListenSpecial ListenMessageQueue ListenUSBFunction",
    symlinks: "Symlinks",
    netlink: "ListenNetlink",
    other: "BindToDevice Timestamping TCPCongestion",
    size: "ReceiveBuffer SendBuffer PipeSize",
    socketProtocol: "SocketProtocol",
    user: "SocketUser SocketGroup",
    socketService: "Service",
    span: "TimeoutSec KeepAliveTimeSec KeepAliveIntervalSec DeferAcceptSec TriggerLimitIntervalSec",
    text: "FileDescriptorName SmackLabel SmackLabelIPIn SmackLabelIPOut",
  },
  Timer: {
    boolean:
      "OnClockChange OnTimezoneChange Persistent WakeSystem RemainAfterElapse FixedRandomDelay",
    calendar: "OnCalendar",
    span: "AccuracySec RandomizedDelaySec",
    timer: "OnActiveSec OnBootSec OnStartupSec OnUnitActiveSec OnUnitInactiveSec",
    trigger: "Unit",
  },
  Path: {
    boolean: "MakeDirectory",
    count: "TriggerLimitBurst",
    mode: "DirectoryMode",
    pathSpec: "PathExists PathExistsGlob PathChanged PathModified DirectoryNotEmpty",
    span: "TriggerLimitIntervalSec",
    trigger: "Unit",
  },
  Mount: {
    boolean: "SloppyOptions LazyUnmount ForceUnmount ReadWriteOnly",
    mode: "DirectoryMode",
    path: "Where",
    span: "TimeoutSec",
    text: "What Options Type",
  },
  Automount: {
    mode: "DirectoryMode",
    path: "Where",
    span: "TimeoutIdleSec",
    text: "ExtraOptions",
  },
  Swap: {
    other: "Priority",
    path: "What",
    span: "TimeoutSec",
    text: "Options",
  },
  Scope: {
    oomPolicy: "OOMPolicy",
    span: "RuntimeMaxSec RuntimeRandomizedExtraSec TimeoutStopSec",
  },
  Install: {
    other: "Alias WantedBy RequiredBy Also DefaultInstance",
  },
  Exec: {
    boolean:
      "CPUSchedulingResetOnFork RemoveIPC TTYReset TTYVHangup TTYVTDisallocate " +
      "SyslogLevelPrefix NoNewPrivileges MemoryDenyWriteExecute RestrictRealtime " +
      "RestrictSUIDSGID LockPersonality PrivateTmp PrivateDevices ProtectKernelTunables " +
      "ProtectKernelModules ProtectKernelLogs ProtectClock ProtectControlGroups PrivateNetwork " +
      "PrivateUsers PrivateMounts PrivateIPC IgnoreSIGPIPE ProtectHostname MountAPIVFS",
    addressFamilies: "RestrictAddressFamilies",
    architectures: "SystemCallArchitectures",
    assignments: "UnsetEnvironment",
    count: "LogRateLimitBurst",
    countOrEmpty: "TTYRows TTYColumns",
    cpuPolicy: "CPUSchedulingPolicy",
    cpuPriority: "CPUSchedulingPriority",
    cpus: "CPUAffinity",
    directories:
      "RuntimeDirectory StateDirectory CacheDirectory LogsDirectory ConfigurationDirectory",
    fatalBoolean: "DynamicUser",
    input: "StandardInput",
    ioClass: "IOSchedulingClass",
    ioPriority: "IOSchedulingPriority",
    keyringMode: "KeyringMode",
    limitCount: "LimitNOFILE LimitNPROC LimitLOCKS LimitSIGPENDING LimitRTPRIO",
    limitMicroseconds: "LimitRTTIME",
    limitNice: "LimitNICE",
    limitSeconds: "LimitCPU",
    limitSize:
      "LimitFSIZE LimitDATA LimitSTACK LimitCORE LimitRSS LimitAS LimitMEMLOCK LimitMSGQUEUE",
    logFacility: "SyslogFacility",
    logLevel: "SyslogLevel LogLevelMax",
    mountFlags: "MountFlags",
    namespaces: "RestrictNamespaces",
    nice: "Nice",
    oomScore: "OOMScoreAdjust",
    output: "StandardOutput StandardError",
    paths:
      "ReadWriteDirectories ReadOnlyDirectories InaccessibleDirectories ReadWritePaths " +
      "ReadOnlyPaths InaccessiblePaths ExecPaths NoExecPaths",
    procSubset: "ProcSubset",
    protectHome: "ProtectHome",
    protectProc: "ProtectProc",
    protectSystem: "ProtectSystem",
    rootPath: "RootDirectory RootImage RootVerity",
    user: "User Group",
    users: "SupplementaryGroups",
    utmpMode: "UtmpMode",
    variables: "PassEnvironment",
    workingDirectory: "WorkingDirectory",
    environment: "Environment",
    environmentFile: "EnvironmentFile",
    mode:
      "UMask RuntimeDirectoryMode StateDirectoryMode CacheDirectoryMode LogsDirectoryMode " +
      "ConfigurationDirectoryMode",
    bindPaths: "BindPaths BindReadOnlyPaths",
    label: "SELinuxContext AppArmorProfile SmackProcessLabel",
    logField: "LogExtraFields",
    other:
      "RootHash RootHashSignature ExtensionDirectories CoredumpFilter NUMAPolicy NUMAMask " +
      "StandardInputData SecureBits CapabilityBoundingSet AmbientCapabilities TimerSlackNSec " +
      "SystemCallErrorNumber RestrictFileSystems Personality RuntimeDirectoryPreserve " +
      "SetCredential SetCredentialEncrypted",
    path: "TTYPath NetworkNamespacePath IPCNamespacePath",
    removed: "Capabilities",
    span: "LogRateLimitIntervalSec TimeoutCleanSec",
    systemCalls: "SystemCallFilter SystemCallLog",
    temporaryFiles: "TemporaryFileSystem",
    text:
      "SyslogIdentifier PAMName UtmpIdentifier RootImageOptions ExtensionImages MountImages " +
      "StandardInputText ExecSearchPath LogNamespace LoadCredential LoadCredentialEncrypted",
  },
  Cgroup: {
    boolean:
      "CPUAccounting MemoryAccounting IOAccounting BlockIOAccounting TasksAccounting " +
      "IPAccounting",
    addressPrefixes: "IPAddressAllow IPAddressDeny",
    blockIoWeight: "BlockIOWeight StartupBlockIOWeight",
    cpuQuota: "CPUQuota",
    cpuShares: "CPUShares StartupCPUShares",
    cpuWeight: "CPUWeight StartupCPUWeight",
    cpus: "AllowedCPUs StartupAllowedCPUs",
    delegate: "Delegate",
    deviceAllow: "DeviceAllow",
    devicePolicy: "DevicePolicy",
    ioWeight: "IOWeight StartupIOWeight",
    memory: "MemoryMin DefaultMemoryMin DefaultMemoryLow MemoryLow MemorySwapMax",
    memoryLimit: "MemoryLimit",
    memoryMax: "MemoryHigh MemoryMax",
    blockIoLimit: "BlockIODeviceWeight BlockIOReadBandwidth BlockIOWriteBandwidth",
    deviceLimit: "IOReadBandwidthMax IOWriteBandwidthMax IOReadIOPSMax IOWriteIOPSMax",
    deviceWeight: "IODeviceWeight",
    other:
      "IODeviceLatencyTargetSec DisableControllers ManagedOOMSwap ManagedOOMMemoryPressure " +
      "ManagedOOMMemoryPressureLimit ManagedOOMPreference BPFProgram SocketBindAllow " +
      "SocketBindDeny RestrictNetworkInterfaces",
    removed: "NetClass",
    slice: "Slice",
    tasks: "TasksMax",
    text: "AllowedMemoryNodes StartupAllowedMemoryNodes IPIngressFilterPath IPEgressFilterPath",
    timer: "CPUQuotaPeriodSec",
  },
  Kill: {
    boolean: "SendSIGKILL SendSIGHUP",
    killMode: "KillMode",
    signal: "KillSignal RestartKillSignal FinalKillSignal WatchdogSignal",
  },
} as const satisfies Readonly<Record<string, Table>>;

type Group = keyof typeof TABLES;

/** Groups of directives that a section accepts besides its own. */
const SHARED: Readonly<Partial<Record<string, readonly Group[]>>> = {
  Service: ["Exec", "Cgroup", "Kill"],
  Socket: ["Exec", "Cgroup", "Kill"],
  Mount: ["Exec", "Cgroup", "Kill"],
  Swap: ["Exec", "Cgroup", "Kill"],
  Slice: ["Cgroup"],
  Scope: ["Cgroup", "Kill"],
};

const isGroup = (name: string): name is Group => Object.hasOwn(TABLES, name);

/**
 * The directives of a section, each with the kind of its value. Empty if the section is unknown.
 */
export function directivesOf(section: string): ReadonlyMap<string, ValueKind> {
  const isKnown = isGroup(section) || Object.hasOwn(SHARED, section);
  if (isKnown && !bySection.has(section)) bySection.set(section, readTables(section));
  return bySection.get(section) ?? NONE;
}

const NONE: ReadonlyMap<string, ValueKind> = new Map();

/** Reading all tables at once would slow the start of every command. */
const bySection = new Map<string, ReadonlyMap<string, ValueKind>>();

function readTables(section: string): ReadonlyMap<string, ValueKind> {
  const groups = [...(isGroup(section) ? [section] : []), ...(SHARED[section] ?? [])];
  const directives = new Map<string, ValueKind>();
  for (const group of groups) {
    const table: Table = TABLES[group];
    for (const kind of VALUE_KINDS) {
      for (const key of table[kind]?.split(" ") ?? []) directives.set(key, kind);
    }
  }
  return directives;
}

/** The sections that systemd reads in a unit file of a type. [Install] is only used by `enable`. */
export function sectionsOf(type: UnitType): readonly string[] {
  return ["Unit", capitalised(type), "Install"];
}
