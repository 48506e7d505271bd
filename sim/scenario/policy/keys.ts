import type { NebraskaPolicy } from "../../../core/models/update/index.js";
import type { Pace, WrittenPolicy } from "./schema.js";

/** `predicted` is a plan with the strategy `driver`, and `plan` one with any other. */
export type Engine = "rollout" | "predicted" | "plan";

/** What decides whether a key has an effect. */
export interface Reading extends Pick<WrittenPolicy, "family" | "reboot" | "times" | "fails"> {
  /** The keys at the top, with those of `update` and of the group in question. */
  readonly pace: Pace;
  /** That of a plan, also if it is implied. */
  readonly strategy: WrittenPolicy["reboot"]["strategy"];
  /** Whether there are nodes of Kubernetes to drain. */
  readonly drains: boolean;
  /** Whether only reboots remain. */
  readonly isStaged: boolean;
}

/** A reason not to obey a key. */
export interface Clause {
  readonly verdict: "ignored" | "refused";
  /** Why it is ignored, as a clause, or what to do about a refusal, as a sentence. */
  readonly text: string;
  /** When it applies, in words for the manual and as a test. Absent: always. */
  readonly when?: readonly [words: string, applies: (reading: Reading) => boolean];
}

/** A key of a policy. An engine obeys it unless one of its clauses applies. `predicted` has those of `rollout` by default. */
export interface KeyRow extends Partial<Readonly<Record<Engine, readonly Clause[]>>> {
  readonly key: string;
  /** The keys within it that `means` explains. */
  readonly parts?: string;
  readonly means: string;
  readonly usual?: string;
  /** Its field in the API of the update service, which refuses all others. */
  readonly service?: keyof NebraskaPolicy;
}

const clause =
  (verdict: Clause["verdict"]) =>
  (text: string, ...when: NonNullable<Clause["when"]> | []): Clause => ({
    verdict,
    text,
    ...(when.length === 2 && { when }),
  });
const ignored = clause("ignored");
const refused = clause("refused");

/** A key with this clause makes a plan predict the driver. */
export const NEEDS_DRIVER = ignored(
  "only orrery rollout has it, which the strategy driver predicts",
);

const hasService = ({ family, isStaged }: Reading): boolean =>
  !isStaged && (family === "coreos" || family === "flatcar");

const NO_SERVICE = ignored(
  "no host asks an update service that has this rule",
  "without a service",
  (reading) => !hasService(reading),
);
const NO_FAILURE = ignored(
  "without `fails` no update fails, so no failure stops the rollout",
  "without `fails`",
  ({ fails }) => fails === undefined,
);
const NO_CAP = ignored(
  "the policy has no max_updates_per_period",
  "without `max_updates_per_period`",
  ({ pace }) => pace.max_updates_per_period === undefined && !pace.safe_mode,
);
const HAS_WAVES = ignored(
  "waves take precedence",
  "beside `waves`",
  ({ pace }) => (pace.waves?.length ?? 0) > 0,
);
const NO_WINDOW = ignored(
  "the policy has no window",
  "without a window",
  ({ reboot }) => (reboot.window_start ?? reboot.days) === undefined,
);
const NO_TURNS = ignored(
  "with the strategy reboot, no host waits for another",
  "with the strategy `reboot`",
  ({ strategy }) => strategy === "reboot",
);
const HEALTHY = ignored("in a plan, hosts are healthy when they have booted, and stay so");
const NO_COMMANDS = ignored("a plan runs no commands, and takes its durations from `times`");
const NO_PODS = ignored(
  "the inventory has no pods of Kubernetes",
  "without pods",
  ({ drains }) => !drains,
);
const NO_CONTEXT = refused(
  "Name the cluster with --context.",
  "without `--context`",
  ({ drains }) => !drains,
);
const NOT_REHEARSED = ignored("the rehearsal has only the times of download, install and reboot");

const PLAN_ONLY = {
  rollout: [refused("Only orrery plan knows it, with another strategy than driver.")],
};
const DRIVER_ONLY = { plan: [NEEDS_DRIVER] };
const COMMAND = { ...DRIVER_ONLY, predicted: [NO_COMMANDS] };
const GATE = { predicted: [HEALTHY], plan: [HEALTHY] };
const PLANNED_TIME = { rollout: [NOT_REHEARSED], predicted: [] };
const POD_TIME = { rollout: [NOT_REHEARSED], predicted: [NO_PODS], plan: [NO_PODS] };

/** All keys, by the section of docs/reference/policy.md that they fill. */
export const POLICY_KEYS: Readonly<Record<string, readonly KeyRow[]>> = {
  Pace: [
    {
      key: "waves",
      parts: "at share hosts",
      means:
        "a list. From the age `at` of the rollout on, this `share` of the hosts may have begun. With `hosts`, it is a share of these only",
      usual: "all at once",
      service: "waves",
      plan: [
        refused(
          "Use update.groups for these hosts, or the strategy driver.",
          "with `hosts`",
          ({ pace }) => pace.waves?.some(({ hosts }) => hosts !== undefined) === true,
        ),
        NO_SERVICE,
      ],
    },
    {
      key: "soak",
      means: "how long the hosts of a wave run the release before the next wave opens",
      usual:
        "for the driver, the time between their `at`; without waves, [`10m` for the first host of each group](rollout.md#groups)",
      service: "soak",
      ...DRIVER_ONLY,
    },
    {
      key: "throttle",
      parts: "over from",
      means: "a share that grows steadily, `from` a share at once to all hosts `over` a time",
      service: "throttle",
      rollout: [HAS_WAVES],
      plan: [
        ignored(
          NO_SERVICE.text,
          "without a service, but not on Fedora CoreOS",
          ({ family, isStaged }) => isStaged || family === "bottlerocket",
        ),
        ignored(
          HAS_WAVES.text,
          "beside `waves`",
          (reading) => hasService(reading) && reading.pace.waves !== undefined,
        ),
      ],
    },
    {
      key: "max_updates_per_period",
      means: "how many hosts may begin in a period. A service also lets no more update at once",
      usual: "all",
      service: "maxUpdatesPerPeriod",
      plan: [NO_SERVICE],
    },
    {
      key: "period",
      means: "the length of that period",
      usual: "`1m`",
      service: "periodInterval",
      rollout: [NO_CAP],
      plan: [NO_SERVICE, NO_CAP],
    },
    {
      key: "enabled",
      means: "`false` lets no host begin",
      usual: "`true`",
      service: "updatesEnabled",
      rollout: [
        refused("Remove it to roll out.", "if false", ({ pace }) => pace.enabled === false),
      ],
      plan: [NO_SERVICE],
    },
    {
      key: "office_hours",
      means: "hosts begin only from Monday to Friday, 9:00 to 17:00",
      usual: "`false`",
      service: "officeHours",
      rollout: [
        refused(
          "Use reboot.window_start and window_length.",
          "if true",
          ({ pace }) => pace.office_hours === true,
        ),
      ],
      plan: [NO_SERVICE],
    },
    {
      key: "timezone",
      means: "the time zone of the office hours",
      usual: "UTC",
      service: "timezone",
      rollout: [ignored("it is for office hours, and the window has reboot.timezone")],
      plan: [
        NO_SERVICE,
        ignored(
          "the policy has no office_hours, and the window has reboot.timezone",
          "without `office_hours`",
          ({ pace }) => !pace.office_hours,
        ),
      ],
    },
    {
      key: "update.groups",
      means: "keys of this section and the next for the hosts of a `group`, by its name",
      rollout: [refused("Roll out to each group with --only.")],
    },
  ],
  Halts: [
    {
      key: "halt",
      parts: "failures rate silent",
      means:
        "what halts the rollout: a number of `failures`, a `rate` of failures among the updates that have ended, or a number of `silent` hosts. One failure is no rate",
      usual: "for the driver, 1 failure or 1 silent host",
      service: "halt",
      predicted: [NO_FAILURE],
      plan: [NO_FAILURE],
    },
    {
      key: "update_timeout",
      means:
        "when a host that doesn't answer, or doesn't finish a step, is silent. Until then it keeps its place",
      usual: "`15m` for the driver, else `1h`",
      service: "updateTimeout",
    },
    {
      key: "safe_mode",
      means:
        "the driver updates one host at a time, and halts at the first failure. A service tries one host at a time, until the release has worked on one",
      usual: "`false`",
      service: "safeMode",
      plan: [NO_SERVICE],
    },
    {
      key: "remember_failures",
      means:
        "a host is not offered a release again on which it has failed. `orrery update-service` accepts the field, but bars exactly the rollbacks",
      usual: "`false`",
      service: "remembersFailures",
      rollout: [
        ignored(
          "orrery rollout tries a host again only with --retry",
          "if false",
          ({ pace }) => pace.remember_failures === false,
        ),
      ],
      plan: [
        ignored(
          "a plan never tries a host again",
          "if false",
          ({ pace }) => pace.remember_failures === false,
        ),
      ],
    },
    {
      key: "reboot.blocked_after",
      means:
        "how long the rollout waits for the quorum, a group, an inhibitor lock or the API of Kubernetes before it halts",
      usual: "`10m`",
      ...DRIVER_ONLY,
      predicted: [ignored("in a plan, a rollout that is blocked stays so")],
    },
  ],
  Reboots: [
    {
      key: "reboot.strategy",
      means:
        "who reboots the hosts: `driver` (`orrery rollout`), `reboot` (each by itself), `etcd-lock` (locksmith) or `rolling` (a controller)",
      usual: "what the other keys imply",
      rollout: [
        ignored(
          "orrery rollout reboots the hosts itself",
          "unless `driver`",
          ({ reboot }) => reboot.strategy !== "driver",
        ),
      ],
    },
    {
      key: "reboot.max_reboots",
      means:
        "how many hosts may update at once: a number, or a share that is rounded down to at least 1. With pools, it limits the hosts in none of them; with `mco` and `omni`, the workers",
      usual: "1",
      rollout: [
        ignored(
          "safe_mode allows one host at a time",
          "in safe mode",
          ({ pace }) => pace.safe_mode === true,
        ),
      ],
      plan: [NO_TURNS],
    },
    {
      key: "reboot.window_start",
      means:
        "when the window opens in which hosts may reboot, such as `04:00` or `Sat 22:00`. The driver also begins hosts only then, but a rollback doesn't wait",
      usual: "always open",
    },
    { key: "reboot.window_length", means: "how long it stays open" },
    {
      key: "reboot.timezone",
      means: "its time zone",
      usual: "UTC",
      rollout: [NO_WINDOW],
      plan: [NO_WINDOW],
    },
    {
      key: "reboot.quorum_gate",
      means: "`false` lets etcd lose its quorum, as a cluster of one or two members must",
      usual: "`true`",
      ...DRIVER_ONLY,
    },
    {
      key: "reboot.groups",
      parts: "hosts min healthy healthy.unit healthy.port healthy.url healthy.command",
      means:
        "groups by name. Of their `hosts` (default: the inventory's group of that name), `min` must stay healthy and in service: a number, or a share that is rounded up. `healthy` has gates for these hosts only",
      usual: "`min: 1` for [each group of the inventory](rollout.md#groups)",
      ...DRIVER_ONLY,
      predicted: [
        ignored(
          "a plan keeps their minimums, but their gates always pass",
          "in its part `healthy`",
          ({ reboot }) =>
            Object.values(reboot.groups ?? {}).some(({ healthy }) => healthy !== undefined),
        ),
      ],
    },
    {
      key: "reboot.last",
      means:
        "a command that succeeds on a host that [must go last](rollout.md#the-steps-of-a-host), such as a primary",
      ...COMMAND,
    },
    {
      key: "reboot.before",
      parts: "local",
      means:
        "commands that take a host out of service, one or a list. A text runs on the host as root, and `{ local: COMMAND }` beside the driver",
      ...COMMAND,
    },
    {
      key: "reboot.booted",
      parts: "local",
      means: "commands between its boot and its gates, as to clear a flag that makes a gate fail",
      ...COMMAND,
    },
    {
      key: "reboot.after",
      parts: "local",
      means: "commands that take it back into service",
      ...COMMAND,
    },
    {
      key: "reboot.lock_expires",
      means: "when the claim of a driver that is gone expires, or the lock of a named controller",
      usual: "`30s` for the driver, else never",
      predicted: [ignored("in a plan, no driver is killed")],
      plan: [
        ignored(
          "a host that doesn't boot keeps its place",
          "without `controller`",
          ({ reboot }) => reboot.controller === undefined,
        ),
      ],
    },
    {
      key: "reboot.group",
      means: "the group of locksmith's lock, in scenarios",
      rollout: [ignored("orrery rollout takes no reboot lock")],
      plan: [ignored("in a plan, all hosts share one lock")],
    },
  ],
  Health: [
    {
      key: "reboot.healthy.unit",
      means:
        "units that must be active; a pattern means all that match. Each gate is one value or a list, and runs on the host as root for at most 30 s",
      ...GATE,
    },
    { key: "reboot.healthy.port", means: "TCP ports that must listen", ...GATE },
    { key: "reboot.healthy.url", means: "URLs that must reply without an error", ...GATE },
    { key: "reboot.healthy.command", means: "commands that must succeed", ...GATE },
    {
      key: "reboot.healthy.ignore",
      means:
        "the parts of the [baseline](rollout.md#the-baseline) that may be gone: units, paths of mounts, numbers of ports, or any name that a halt prints, also with `*`",
      ...GATE,
    },
    {
      key: "reboot.healthy.key",
      means: "a key that must exist in etcd's v2 store, in scenarios",
      rollout: [refused("Use command with etcdctl.")],
      plan: [HEALTHY],
    },
    {
      key: "reboot.healthy.for",
      means: "how long the gates must pass before the next host may go",
      usual: "`0`",
      plan: [NO_TURNS],
    },
    { key: "reboot.wait", means: "a time that is added to that", usual: "`0`", plan: [NO_TURNS] },
    {
      key: "reboot.healthy.tries",
      means: "how many probes of a gate must fail in a row, a second apart; at most 30",
      usual: "`3`",
      ...GATE,
    },
    {
      key: "reboot.healthy.within",
      means: "how long after its boot a host that fails the gates has failed",
      usual: "`5m`",
      ...GATE,
    },
    {
      key: "reboot.healthy.otherwise",
      means: "`rollback`, or `halt` to leave that host as it is",
      usual: "`rollback`",
      ...GATE,
    },
    {
      key: "reboot.confirm_within",
      means:
        "how long after its boot a host with the guard unit waits for a driver, before it boots its old slot",
      usual: "a little longer than the gates may take",
      ...DRIVER_ONLY,
      predicted: [HEALTHY],
    },
  ],
  "Drains and controllers": [
    {
      key: "reboot.drain",
      parts: "timeout then force delete_emptydir_data",
      means:
        "after its `timeout`, a drain does `then`: `retry` and keep the place, `skip` the host, `stop` the rollout, or `reboot` anyway. As in `kubectl drain`, `force` also evicts pods without a controller, and `delete_emptydir_data` those with an emptyDir",
      usual: "for the driver, no timeout, `retry` and neither flag; else as the controller",
      rollout: [NO_CONTEXT],
      predicted: [NO_PODS],
      plan: [NO_PODS],
    },
    {
      key: "reboot.controller",
      means:
        "whose [defaults](kubernetes.md#controllers) apply: `rolling`, `kured`, `fluo`, `mco`, `system-upgrade-controller`, `talos`, `talos-legacy` or `omni`. A [rehearsal of pods](containers.md#your-own-cluster) obeys it too",
      usual: "`rolling`",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.pools",
      parts: "name hosts labels members max_reboots paused",
      means:
        "a list. Each has a `name`, its own `max_reboots` (1), and may be `paused`. A host is in the first pool whose `hosts`, `labels` and `members` all match",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.days",
      means:
        "weekdays on which the window opens; without a window, whole days. For `kured` and `system-upgrade-controller`, hours after midnight belong to the next day",
      usual: "all",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.period",
      means: "how often the controller looks for work",
      usual: "as the controller",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.replace",
      means:
        "with `true`, a new host with the same labels takes the place of the old one, after that is gone. It also decides whether the rollout is the [upgrade of a platform](kubernetes.md#controllers)",
      usual: "`true` on a platform, else `false`",
      ...PLAN_ONLY,
      plan: [NO_PODS],
    },
    {
      key: "reboot.budgets",
      parts: "name released_after",
      means:
        "those that an operator lifts during a drain, such as `[{ name: storage/*, released_after: 2m }]`",
      rollout: [NO_CONTEXT],
      predicted: [],
    },
  ],
  "Other update systems": [
    {
      key: "install",
      means:
        "the command that installs a release. Without `back`, it [patches each host in place](rollout.md#patches)",
      ...COMMAND,
    },
    {
      key: "back",
      means: "the command that makes the host boot its old release again",
      ...COMMAND,
    },
    { key: "confirm", means: "the command that marks the running release good", ...COMMAND },
    {
      key: "version",
      means: "the command that prints the running release",
      usual: "as in os-release",
      ...COMMAND,
    },
  ],
  Assumptions: [
    {
      key: "family",
      means:
        "whose programs update the hosts: `coreos`, `flatcar`, `fedora-coreos` or `bottlerocket`",
      usual: "`coreos`",
      rollout: [ignored("orrery rollout finds the update system of each host")],
    },
    {
      key: "fails",
      parts: "rollback no_boot",
      means: "shares of the updates that fail, such as `{ rollback: 2%, no_boot: 0.5% }`",
      usual: "none",
      rollout: [ignored("the rehearsal tries each kind of failure anyway")],
      predicted: [],
    },
    {
      key: "times.download",
      means:
        "how long a download takes. Each time may be a range, and the flag of the same name has precedence",
      usual: "`1m..3m`",
      rollout: [
        ignored(
          "the rehearsal only adds it to times.install",
          "without `times.install`",
          ({ times }) => times.install === undefined,
        ),
      ],
      predicted: [],
    },
    { key: "times.install", means: "an installation", usual: "`20s..1m`" },
    { key: "times.reboot", means: "a reboot, until all runs again", usual: "`2m..5m`" },
    {
      key: "times.drain",
      means: "moving a host's work elsewhere, besides evictions",
      usual: "`0`",
      ...PLANNED_TIME,
    },
    {
      key: "times.warm_up",
      means: "what an application needs after the boot, unless it is restored from a checkpoint",
      usual: "`0`",
      ...PLANNED_TIME,
    },
    { key: "times.pod_start", means: "until a new pod is ready", usual: "`10s..1m`", ...POD_TIME },
    {
      key: "times.pod_stop",
      means: "until an evicted pod is gone",
      usual: "`1s..30s`",
      ...POD_TIME,
    },
    {
      key: "times.endpoints",
      means:
        "until each node knows of a change of a Service's pods, in [a check of manifests](containers.md#manifests)",
      usual: "`100ms..1500ms`",
      plan: [ignored("a plan sends no requests")],
      predicted: [ignored("a plan sends no requests")],
      rollout: [NO_PODS],
    },
    {
      key: "reboot.method",
      means:
        "the [way to reboot](plans.md#what-a-plan-assumes): `reboot`, `kexec` or `soft-reboot`",
      usual: "`reboot`",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.kexec_takes",
      means: "the time of a boot by kexec",
      usual: "40 % of a full one",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.soft_reboot_takes",
      means: "the time of a soft reboot",
      usual: "`2s..10s`",
      ...PLAN_ONLY,
    },
    {
      key: "reboot.checkpoint",
      parts: "units memory dump restore own_files otherwise",
      means:
        "the units that keep their memory across the reboot, [as in scenarios](../../core/models/update/README.md#keeping-an-application-across-an-update)",
      ...PLAN_ONLY,
    },
  ],
};

export const KEY_ROWS: readonly KeyRow[] = Object.values(POLICY_KEYS).flat();

export function clausesOf(row: KeyRow, engine: Engine): readonly Clause[] {
  return row[engine] ?? (engine === "predicted" ? row.rollout : undefined) ?? [];
}
