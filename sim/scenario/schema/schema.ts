import * as z from "zod";
import { SITUATIONS } from "../../../core/checks/cluster/index.js";
import { RESTORE_OBSTACLES } from "../../../core/models/update/index.js";
import { FILE_SYSTEM_CHOICES } from "../file-systems.js";
import { BUGS, QUIET_TIMES, SAFEGUARDS } from "../spec/catalogue.js";
import { startSchema } from "../spec/start.js";
import { clientGroupSchema } from "./clients.js";
import { containersSchema, usersSchema } from "./containers.js";
import { faultsSchema } from "./faults.js";
import {
  count,
  date,
  driftSpan,
  duration,
  durationSpan,
  FAMILY_NAMES,
  hostName,
  keys,
  longText,
  name,
  oneOrMore,
  positiveCount,
  positiveCountSpan,
  positiveDuration,
  positiveDurationSpan,
  rate,
  release,
  share,
  signedDurationSpan,
  size,
  text,
  unitName,
  version,
} from "./fields.js";
import { butaneAdditions, ignitionFields } from "./ignition.js";
import { kubernetesSchema } from "./kubernetes.js";
import { packageKeys } from "./packages.js";
import { containerSchema } from "./programs.js";
import { hostRebootSchema, rebootSchema } from "./reboot.js";
import { procfileSchema, workloadSchema } from "./servers.js";
import { expectSchema, operatorSchema, timelineSchema } from "./timeline.js";
import { updateSchema } from "./update.js";

/** Editors offer these names. They are checked when the scenario is resolved, because retired ones must parse too. */
const nameIn = (catalogue: object): z.ZodString =>
  z.string().meta({ enum: Object.keys(catalogue) });

const ipv4 = z.ipv4("an IPv4 address such as 10.0.0.11");

const labels = z.record(z.string().regex(/^[^\s=,]{1,128}$/, "a word"), text).prefault({});

const hostGroupSchema = keys({
  group: name.optional().describe("Name of a group; its hosts are GROUP-1, GROUP-2, …"),
  name: hostName.optional().describe("Name of a single host, instead of group"),
  count: positiveCountSpan
    .optional()
    .describe("Number of hosts in the group, or a range from which each seed draws it. Default: 1"),
  zones: oneOrMore(name).optional().describe("Zones over which the hosts are spread. Default: a"),
  address: ipv4.optional().describe("Address of the first host; the others count up from it"),
  machine_id: z
    .string()
    .regex(/^[0-9a-f]{32}$/, "32 lowercase hex digits")
    .optional()
    .describe("One machine ID for all hosts of the group, as with a cloned image"),
  present: z
    .boolean()
    .default(true)
    .describe("Whether the hosts exist from the start; if not, the timeline adds them"),
  member: z.boolean().optional().describe("Whether the hosts are etcd members from the start"),
  os: keys({
    version: release.describe("OS release the hosts start with"),
    family: z.enum(FAMILY_NAMES).default("coreos").describe("Whose programs update the hosts"),
    id: text.optional().describe("ID of os-release, for the status. Default: that of the family"),
    attempts: z
      .int()
      .min(1)
      .max(15)
      .optional()
      .describe("rauc and sysupdate: boots that a slot gets until it is marked good. Default: 3"),
    marks_good: z
      .boolean()
      .optional()
      .describe(
        "Whether the image marks every boot good. Default: not for rauc, but for sysupdate",
      ),
  }).describe("The OS"),
  update_group: text.optional().describe("Group of the update service. Default: update.group"),
  metadata: labels.describe("Metadata of the machines in fleet, by key"),
  labels: labels.describe("Properties by which `hosts` can select them, as in nic=x"),
  timezone: text.optional().describe("Time zone of reboot windows, such as Europe/Berlin"),
  reboot: hostRebootSchema.optional().describe("How these hosts reboot for an update"),
  cloud_config: longText
    .optional()
    .describe("User data: a cloud-config, a script, or a Butane or Ignition config"),
  cloud_config_file: text
    .optional()
    .describe("File with the user data, in the scenario's folder or below"),
  ...ignitionFields,
  oem_config: longText
    .min(1)
    .optional()
    .describe("User data of the image's provider, applied before the user's own"),
  boot: durationSpan.prefault("15s..25s").describe("Time from power-on until systemd runs"),
  install: durationSpan
    .optional()
    .describe("Time that a rollout's installation takes. Default: the image at the disk's rate"),
  disk: keys({
    fsync: durationSpan.prefault("1ms..4ms").describe("Duration of one sync"),
    bandwidth: rate.prefault("100MB/s").describe("Write rate for OS images"),
  })
    .prefault({})
    .describe("The hosts' disks"),
  clock: keys({
    offset: signedDurationSpan.prefault("0").describe("How far the clock is ahead at the start"),
    drift: driftSpan.prefault("0").describe("How fast the clock gains time"),
    sync: duration
      .refine((every) => every >= 16_000_000, "at least 16s, the shortest interval of NTP")
      .optional()
      .describe("How often the host corrects its clock, as NTP does. Default: never"),
  })
    .prefault({})
    .describe("The hosts' clocks"),
  ...packageKeys,
  // The message about an unknown key names only the first keys, and the others matter more.
  only_unit: z
    .strictObject({
      name: z
        .string()
        .regex(/^[\w.-]+\.service$/, "a name such as app.service")
        .describe("Name of the unit"),
      content: longText.describe("Text of the unit"),
    })
    .optional()
    .describe(
      "A minimal image, which boots into this one service. It takes no user data, and has neither etcd nor updates",
    ),
});

const exitCode = z.int().min(0).max(255).describe("Exit code");
const after = durationSpan.describe("Time from the start until it happens");

const somewhere = {
  hosts: oneOrMore(text)
    .optional()
    .describe("Hosts that have it, such as a group or nic=x. Default: all"),
  share: share.optional().describe("Share of them that has it; each seed draws which"),
  from: duration.optional().describe("Time of the run from which it shows. Default: always"),
};

const skipping = version
  .optional()
  .describe("It shows only on hosts that have updated from a release older than this one");

const defectSchema = z.discriminatedUnion("kind", [
  keys({
    kind: z
      .literal(["crash", "crash-peers"])
      .describe("A process exits; with crash-peers, also on every host that it can reach"),
    process: text.describe("Unit name without its suffix, or program name"),
    after,
    code: exitCode.default(2),
    ...somewhere,
    skipping,
  }),
  keys({
    kind: z.literal("exit").describe("Units exit"),
    unit: text.describe("Units by name or glob"),
    after,
    code: exitCode.default(1),
    ...somewhere,
    skipping,
  }),
  keys({
    kind: z.literal("hang").describe("Units stay active, but their process stops working"),
    unit: text.describe("Units by name or glob"),
    after: after.prefault("1s"),
    ...somewhere,
  }),
  keys({
    kind: z.literal("panic-on-boot").describe("The kernel panics, and the host resets"),
    after: after.prefault("5s"),
    ...somewhere,
    skipping,
  }),
  keys({
    kind: z.literal("no-ssh").describe("The host works, but a rollout cannot reach it over SSH"),
    after: after.prefault("0s"),
    ...somewhere,
  }),
  keys({ kind: z.literal("hang-on-boot").describe("The boot never completes"), ...somewhere }),
  keys({
    kind: z
      .literal(["damaged-image", "install-fails"])
      .describe("A rollout cannot install it: the image is refused, or writing it fails"),
    ...somewhere,
  }),
  keys({
    kind: z.literal("breaks-restore").describe("Checkpoints of other releases cannot be restored"),
    changes: z.enum(RESTORE_OBSTACLES).prefault("libraries").describe("What the release changes"),
    ...somewhere,
  }),
  keys({
    kind: z.literal("network").describe("Links of hosts on this release are worse"),
    loss: share.prefault("0%").describe("Share of packets that are lost"),
    delay: durationSpan.prefault("0").describe("Latency added to each packet"),
    ...somewhere,
  }),
]);

const releaseSchema = keys({
  version: release.describe("Version of the OS release"),
  size: size.prefault("300MB").describe("Size of the image"),
  etcd: version.optional().describe("Has no effect: all hosts run etcd.version"),
  defects: z.array(defectSchema).max(100).default([]).describe("What is wrong with the release"),
});

const linkFields = {
  latency: durationSpan.describe("One-way latency of a packet"),
  loss: share.prefault("0%").describe("Share of packets that are lost"),
  duplicate: share.prefault("0%").describe("Share of packets that arrive twice"),
  bandwidth: rate.optional().describe("Bandwidth in each direction. Default: unlimited"),
};

const processSchema = keys({
  ready_after: durationSpan
    .prefault("0")
    .describe("Time from the start until the process is ready (Type=notify)"),
  exits: z
    .union([
      keys({
        after: positiveDurationSpan.describe("Time from the start to the exit"),
        code: exitCode.default(0),
      }),
      z.literal("never"),
    ])
    .default("never")
    .describe("never, or when the process exits: { after, code }"),
  stop_takes: z
    .union([z.literal("never"), durationSpan])
    .prefault("10ms")
    .describe("Time from SIGTERM to the exit; never: the process ignores SIGTERM"),
  hosts: oneOrMore(text).optional().describe("Hosts on which this applies. Default: all"),
});

const unitSchema = z.union([
  longText.min(1),
  keys({ file: text.describe("Unit file, in the scenario's folder or below") }),
]);

const safeguardsSchema = keys({
  reboot_health_gate: z.boolean().optional().describe(SAFEGUARDS.reboot_health_gate),
  quorum_gate: z.boolean().optional().describe(SAFEGUARDS.quorum_gate),
  mark_good_gate: z.boolean().optional().describe(SAFEGUARDS.mark_good_gate),
  remove_before_add: z.boolean().optional().describe(SAFEGUARDS.remove_before_add),
  pre_vote: z.boolean().optional().describe(SAFEGUARDS.pre_vote),
  check_quorum: z.boolean().optional().describe(SAFEGUARDS.check_quorum),
  fleet_profile: z
    .enum(["faithful", "documented", "fixed"])
    .optional()
    .describe("fleet with its bugs, as its documentation describes it, or with its bugs fixed"),
  update_profile: z
    .enum(["faithful", "fixed"])
    .optional()
    .describe("The update service with its bugs, or with its bugs fixed"),
  max_reboots: count.optional().describe(SAFEGUARDS.max_reboots),
  agent_ttl: positiveDuration.optional().describe(SAFEGUARDS.agent_ttl),
}).meta({ id: "safeguards" });

const expectations = z.array(expectSchema.meta({ id: "expectation" })).max(10_000);

/** The keys that describe a run, which a variant can change. */
const runFields = {
  source: z
    .array(
      keys({
        url: z
          .string()
          .regex(/^https?:\/\/\S+$/, "a URL")
          .describe("Address of the report"),
        facts: oneOrMore(text).describe("What the report says"),
      }),
    )
    .max(100)
    .default([])
    .describe("Where the incident was reported"),
  assumptions: oneOrMore(text).default([]).describe("Details that the sources do not mention"),
  duration: positiveDuration.describe("Simulated length of the run, such as 10m"),
  date: date
    .optional()
    .describe(
      "UTC at which the run begins, such as 2017-03-25 or 2017-03-25 22:30. Default: 2017-03-01",
    ),
  cloud_config: z
    .record(text, longText.min(1))
    .default({})
    .describe("Additions to the cloud-configs of hosts, by host, group, glob or label"),
  etcd: keys({
    version: version
      .default("3.4")
      .describe("Version of etcd. The API of 3.4 is used before 3.5, and that of 3.6 from 3.5 on"),
    heartbeat: positiveDurationSpan.prefault("100ms").describe("Heartbeat interval"),
    election: positiveDurationSpan.prefault("1s").describe("Election timeout"),
    pre_vote: z.boolean().optional().describe("--pre-vote. Default: on since 3.5"),
    check_quorum: z.boolean().optional().describe("Raft's CheckQuorum. Default: on since 3.0"),
    snapshot_count: positiveCountSpan.prefault(10_000).describe("Entries between two snapshots"),
    catch_up_entries: positiveCountSpan
      .optional()
      .describe("Entries that members keep behind a snapshot for slow followers. Default: 5000"),
    fidelity: z.enum(["raft", "store"]).optional().describe("Has no effect"),
  })
    .prefault({})
    .describe("Settings of all etcd members"),
  fleet: keys({
    agent_ttl: positiveDurationSpan
      .prefault("30s")
      .describe("How long a machine can miss heartbeats before it loses its units"),
    engine_reconcile_interval: positiveDurationSpan
      .prefault("2s")
      .describe("Time between two scheduling passes"),
    etcd_request_timeout: positiveDurationSpan
      .prefault("1s")
      .describe("Timeout of requests to etcd"),
    enable_grpc: z.boolean().default(false).describe("Use fleet's gRPC registry"),
  })
    .prefault({})
    .describe("Settings of fleet on all hosts"),
  discovery: keys({
    url: z
      .string()
      .regex(/^https?:\/\/[^\s/]+\/[0-9a-f]{32}$/, "https://HOST/ and 32 lowercase hex digits")
      .describe("Discovery URL of the cluster, as in the cloud-config"),
    size: positiveCount.describe("Number of etcd members that the token was created for"),
  })
    .optional()
    .describe("A discovery service with one token"),
  hosts: z.array(hostGroupSchema).min(1).max(1_000).describe("Groups of hosts"),
  releases: z.array(releaseSchema).max(1_000).default([]).describe("OS releases"),
  update: updateSchema
    .optional()
    .describe("An update service. Without it hosts keep their release"),
  reboot: rebootSchema.default({}).describe("How hosts reboot for an update"),
  network: keys({
    transport: z
      .enum(["packets", "tcp"])
      .default("packets")
      .describe(
        "packets: loss drops single messages. tcp: loss stalls a stream, and a healed link recovers after its backoff",
      ),
    default: keys(linkFields).prefault({ latency: "200us..600us" }).describe("Links within a zone"),
    between_zones: keys(linkFields)
      .optional()
      .describe("Links between zones. Default: as within a zone"),
    services: keys(linkFields)
      .prefault({ latency: "10ms..40ms" })
      .describe("Links between hosts and services"),
    clients: keys(linkFields)
      .optional()
      .describe("Links between hosts and clients. Default: as within a zone"),
    links: z
      .array(
        keys({ between: z.tuple([name, name]).describe("The two zones: [a, b]"), ...linkFields }),
      )
      .max(10_000)
      .default([])
      .describe("Links between two zones"),
  })
    .prefault({})
    .describe("Latency, loss and bandwidth of links"),
  processes: z
    .record(text, processSchema)
    .default({})
    .describe("How programs behave, by program name, unit name or glob; the first match applies"),
  units: z
    .record(unitName, unitSchema)
    .default({})
    .describe("Unit files for fleet, by name: the text, or { file }"),
  containers: containersSchema
    .optional()
    .describe("Container engines on every host, and their images. {} for the defaults"),
  users: usersSchema.optional().describe("Users who request pages, so that errors can be counted"),
  timeline: z
    .array(timelineSchema)
    .max(100_000)
    .default([])
    .describe("What operators do, and when"),
  operators: z
    .array(operatorSchema)
    .max(1_000)
    .default([])
    .describe("Operators who run random commands, other ones with each seed"),
  faults: faultsSchema.prefault({}).describe("What fails: an explicit plan, or a budget"),
  safeguards: safeguardsSchema
    .prefault({})
    .describe("Protections that the real systems lacked, or had switched off"),
  bugs: z
    .array(nameIn(BUGS))
    .max(100)
    .default([])
    .describe("Deliberate bugs, to see that the invariants find them"),
  clients: z
    .array(clientGroupSchema)
    .max(1_000)
    .default([])
    .describe("etcd clients whose requests and watches are checked"),
  probe: keys({ every: positiveDuration.prefault("250ms").describe("Time between two writes") })
    .optional()
    .describe("A client that writes to every member, so that outages can be measured"),
  sometimes: z
    .array(nameIn(SITUATIONS))
    .default([])
    .describe(
      "Situations that some runs must reach. `orrery check` cannot tell if none of 100 or more seeds does",
    ),
};

const nameList = z.array(text).max(1_000).default([]);

/** Rare keys of a run. They come last, because a message lists only the first keys. */
const rareFields = {
  plugins: z
    .array(text)
    .max(100)
    .default([])
    .describe(
      "JavaScript modules in the scenario's folder, with daemons and invariants of your own",
    ),
  accept: nameList.describe(
    "Broken or open properties that don't change the verdict, by the names that a check gives. An invariant named here is not checked",
  ),
  real_addons: z
    .boolean()
    .default(false)
    .describe("Whether addons of Node may use your real files and servers"),
  skip_invariants: nameList.describe("Only old files have it. Use accept"),
  allow_untested: nameList.describe("Only old files have it. Use accept"),
  start: startSchema
    .optional()
    .describe("The state in which the run begins. Default: new hosts boot for the first time"),
  programs: z
    .array(z.union([text, containerSchema]))
    .max(100)
    .default([])
    .describe(
      "JavaScript files, Go packages or executables in the scenario's folder, or containers. A unit runs one with ExecStart=/any/folder/NAME, or with /usr/bin/node before that",
    ),
  dependencies: z
    .array(text)
    .optional()
    .describe(
      "Hosts whose programs are not yours, such as a database. No fault aims at their calls",
    ),
  localhost: z
    .record(z.string(), z.string())
    .optional()
    .describe("By TCP port, the host that programs reach at localhost, such as { 6379: redis-1 }"),
  procfile: procfileSchema
    .optional()
    .describe(
      "Programs run as Procfile entries do: a port of localhost leads to the host that opened it",
    ),
  workload: workloadSchema
    .optional()
    .describe("The built-in client, which checks that the programs keep confirmed writes"),
  file_system: z
    .enum(FILE_SYSTEM_CHOICES)
    .optional()
    .describe("Whose rules the disks of programs follow in a power loss"),
  without_etcd: z
    .boolean()
    .default(false)
    .describe("No host is a member, and a program or property that uses etcd is an error"),
  quiet_time: z
    .enum(QUIET_TIMES)
    .optional()
    .describe(
      "skip: a healthy etcd commits without its messages, and etcd and fleet sleep while nothing happens. audit: simulate all, and report what a sleep would miss. Default: simulate, and skip in cluster()",
    ),
  butane: butaneAdditions,
  kubernetes: kubernetesSchema
    .optional()
    .describe(
      "A Kubernetes cluster on the hosts: workloads, budgets, and the controller that drains and reboots its nodes",
    ),
};

/** The same run with changes. `changes.ts` merges them, so this checks only their names. */
const variantSchema = keys({
  about: longText.default("").describe("Description of the change and its effect"),
  ...unchecked(runFields),
  expect: expectations.describe("What the run must show"),
  ...unchecked(rareFields),
});

/** Returns fields with the same names for any value. */
function unchecked<Name extends string>(
  fields: Readonly<Record<Name, z.ZodType>>,
): Record<Name, z.ZodOptional<z.ZodUnknown>> {
  const names = Object.keys(fields) as Name[];
  return Object.fromEntries(names.map((key) => [key, z.unknown().optional()])) as Record<
    Name,
    z.ZodOptional<z.ZodUnknown>
  >;
}

/** A scenario file as written: quantities are read, names are not resolved. */
export const scenarioSchema = keys({
  orrery: z
    .preprocess((value) => (value === "1" ? 1 : value), z.literal(1))
    .describe("Version of the format: 1"),
  name: name.describe("Name of the scenario"),
  about: longText.default("").describe("What the scenario shows"),
  ...runFields,
  expect: expectations.default([]).describe("What the run must show"),
  counterfactual: variantSchema
    .optional()
    .describe("The same run with the changes that prevent the failure. --counterfactual runs it"),
  variants: z
    .record(name, variantSchema)
    .default({})
    .describe("The same run with other changes, by name. --variant NAME runs one"),
  ...rareFields,
});

export type RawScenario = z.output<typeof scenarioSchema>;
export type RawSafeguards = z.output<typeof safeguardsSchema>;
export type RawVariant = z.output<typeof variantSchema>;
export type RawHostGroup = RawScenario["hosts"][number];
