/** Requests with their effect, in Markdown. A request is a method and a path below `/api`, as Express has it. */
type Routes = readonly (readonly [methods: string, path: string, effect: string])[];

const APP = "/apps/:app";
const GROUP = `${APP}/groups/:group`;

/** What the manual says about each route below `/api`, by its section. A test compares the table with the routers. */
export const ROUTES: Readonly<Record<string, Routes>> = {
  nebraska: [
    ["GET POST", "/apps", "lists applications, or adds one"],
    ["GET PUT DELETE", APP, "one application"],
    ["GET POST", `${APP}/groups`, "lists groups, or adds one"],
    ["GET PUT DELETE", GROUP, "one group"],
    ["GET POST", `${APP}/channels`, "lists channels, or adds one"],
    ["GET PUT DELETE", `${APP}/channels/:channel`, "one channel"],
    ["GET POST", `${APP}/packages`, "lists packages, or adds one"],
    ["GET PUT DELETE", `${APP}/packages/:package`, "one package"],
    ["GET", "/channels/:channel/floors", "the floors of a channel"],
    ["PUT DELETE", "/channels/:channel/floors/:package", "sets or removes a floor"],
    ["GET", `${APP}/packages/:package/floor-channels`, "the channels that have this floor"],
    ["GET", `${GROUP}/instances`, "the hosts of a group"],
    ["GET", `${GROUP}/instances/:instance`, "one host"],
    ["GET", `${GROUP}/instances/:instance/status_history`, "its changes of status"],
    ["GET", `${GROUP}/instancescount`, "the number of hosts"],
    ["GET", `${GROUP}/instances_stats`, "hosts by status"],
    ["GET", `${GROUP}/version_breakdown`, "hosts by version"],
    ["GET", `${GROUP}/version_timeline`, "hosts by version, over time"],
    ["GET", `${GROUP}/status_timeline`, "hosts by status, over time"],
    ["PUT", "/instances/:instance", "sets the `alias` of a host"],
    [
      "GET",
      "/activity",
      "the activity. `?all=true` adds what has no class in Nebraska, with `kind`, `author` and `text`",
    ],
  ],
  rollouts: [
    [
      "GET",
      "/rollouts",
      "rollouts, the latest first. Filters are `appIDorProductID`, `groupID` and `status`",
    ],
    ["GET", "/rollouts/:rollout", "one rollout. A group's `rollout_id` names its current one"],
    [
      "GET",
      "/rollouts/:rollout/progress",
      "its `text`, `hosts`, `failures`, `waves` and `timeline`, and the `forecast` from its start",
    ],
    ["POST", "/rollouts/:rollout/pause", "pauses it, and returns it"],
    ["POST", "/rollouts/:rollout/resume", "resumes it, and returns it"],
    ["POST", "/rollouts/:rollout/abort", "aborts it, and returns it"],
    [
      "POST",
      `${APP}/packages/:package/approve`,
      "approves a release, but doesn't publish it. The list of packages with `?approved=false` has those that wait",
    ],
    [
      "POST",
      `${APP}/packages/:package/publish`,
      'publishes it to `{ "channel_id": … }`. It also starts an aborted release again',
    ],
    [
      "GET",
      `${APP}/releases/:version`,
      "a version with all its processors: `status`, `text`, `stop`, `hosts`, `failures`, `actions`, its `rollouts` by stage, and how many hosts are `running` it",
    ],
    ["POST", `${APP}/releases/:version/pause`, "pauses all its rollouts, and returns the version"],
    ["POST", `${APP}/releases/:version/resume`, "resumes them, and returns the version"],
    ["POST", `${APP}/releases/:version/abort`, "aborts them, and returns the version"],
  ],
  hosts: [
    [
      "GET",
      "/hosts",
      "the hosts that meet the conditions below, each with its `standing` and a `text` on why",
    ],
    ["GET", "/hosts.csv", "the same as CSV, without pages"],
    ["GET", `${APP}/hosts/:instance`, "one host, with its `history`"],
    [
      "POST",
      "/hosts/retry",
      'lifts the bars of hosts, and returns their `count`. The body has conditions, at most 10,000 `ids`, both, or `"all": true`',
    ],
    ["POST", "/hosts/forget", "forgets hosts until their next check, with the same body and reply"],
    ["POST", `${GROUP}/instances/:instance/retry`, "lifts the bars of one host"],
    ["DELETE", `${GROUP}/instances/:instance`, "forgets one host"],
    [
      "GET",
      "/refused",
      "refused requests, with their last `hosts`. The `reason` is `no-group`, `reboot-group`, `no-slot`, `full`, `bad-version` or `no-id`. With `no-slot`, `waits` has the `host`, `node`, `reason` and `since_ts` of the 100 longest waits",
    ],
  ],
  others: [
    [
      "GET",
      "/reboot-groups",
      "reboot groups, with `slots`, `gates`, `etcd` and their `holders`. A holder whose node is drained has `drain`, with `node`, `phase` and `detail`",
    ],
    ["GET PUT DELETE", "/reboot-groups/:name", "one reboot group"],
    ["DELETE", "/reboot-groups/:name/holders/:instance", "frees a slot"],
    [
      "POST",
      `${GROUP}/forecast`,
      "a forecast under the `present` policy. The body may have a `version`; `group`, with the fields of a `proposed` policy; and the assumptions `install`, `reboot` (two intervals each) and `found_after`. It leaves out the waits for reboot slots, drains and the reboot window",
    ],
    [
      "GET",
      "/payloads",
      "the files in the payload folder. With `?path=PATH`, the fields of a package for one of them",
    ],
    ["GET", "/status", "the token's `name` and `role`, and the service's `problems`"],
    ["POST", "/import", "takes up to 100 `items` from `orrery update-service import`"],
  ],
};
