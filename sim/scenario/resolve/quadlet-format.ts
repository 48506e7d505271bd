/** By the ending of a quadlet: its own section, and what the generator adds to the name of its service. */
export const QUADLET_TYPES: Readonly<Record<string, { section: string; suffix: string }>> = {
  container: { section: "Container", suffix: "" },
  kube: { section: "Kube", suffix: "" },
  pod: { section: "Pod", suffix: "-pod" },
  volume: { section: "Volume", suffix: "-volume" },
  network: { section: "Network", suffix: "-network" },
  image: { section: "Image", suffix: "-image" },
  build: { section: "Build", suffix: "-build" },
};

/** The keys of `[Container]` in podman 5. The generator refuses a file with any other. */
export const CONTAINER_KEYS: ReadonlySet<string> = new Set(
  `AddCapability AddDevice AddHost Annotation AppArmor AutoUpdate CgroupsMode ContainerName ContainersConfModule DNS DNSOption
  DNSSearch DropCapability Entrypoint Environment EnvironmentFile EnvironmentHost Exec ExposeHostPort GIDMap GlobalArgs Group
  GroupAdd HealthCmd HealthInterval HealthLogDestination HealthMaxLogCount HealthMaxLogSize HealthOnFailure HealthRetries
  HealthStartPeriod HealthStartupCmd HealthStartupInterval HealthStartupRetries HealthStartupSuccess HealthStartupTimeout
  HealthTimeout HostName HttpProxy IP IP6 Image ImageVolume Label LogDriver LogOpt Mask Memory Mount Network NetworkAlias
  NoNewPrivileges Notify PidsLimit Pod PodmanArgs PublishPort Pull ReadOnly ReadOnlyTmpfs ReloadCmd ReloadSignal RemapGid RemapUid
  RemapUidSize RemapUsers Retry RetryDelay Rootfs RunInit SeccompProfile Secret SecurityLabelDisable SecurityLabelFileType
  SecurityLabelLevel SecurityLabelNested SecurityLabelType ServiceName ShmSize StartWithPod StopSignal StopTimeout SubGIDMap
  SubUIDMap Sysctl Timezone Tmpfs UIDMap Ulimit Unmask User UserNS VolatileTmp Volume WorkingDir`.split(
    /\s+/,
  ),
);

/** The keys that every service already reflects, or that concern only podman. */
const WITHOUT_FLAG =
  /^(?:ContainerName|Entrypoint|Environment\w*|Exec|Group|Image|Mount|Network|Notify|PodmanArgs|PublishPort|Retry\w*|ServiceName|StartWithPod|Volume|WorkingDir)$/;

const FLAGS: Readonly<Record<string, string>> = {
  AddCapability: "cap-add",
  AddDevice: "device",
  CgroupsMode: "cgroups",
  DropCapability: "cap-drop",
  ExposeHostPort: "expose",
  HostName: "hostname",
  RunInit: "init",
  UserNS: "userns",
};

/** The further flag for a key of `[Container]`. Most are named like their keys. */
export function flagOfKey(key: string): string | null {
  return WITHOUT_FLAG.test(key)
    ? null
    : (FLAGS[key] ?? key.replace(/(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase());
}

const ENDING = new RegExp(`[./](?:${Object.keys(QUADLET_TYPES).join("|")})(\\.d/[^/]+\\.conf)?$`);

/** Says what a file is to podman's generator. Null if it doesn't read the file. */
export function quadletAt(path: string): { isRootless: boolean; isDropIn: boolean } | null {
  const isRootless = /^\/etc\/containers\/systemd\/users\/|\/\.config\/containers\/systemd\//.test(
    path,
  );
  const ending = ENDING.exec(path);
  if (ending === null || !(isRootless || path.startsWith("/etc/containers/systemd/"))) return null;
  return { isRootless, isDropIn: ending[1] !== undefined };
}
