import { orrery, type Scratch, smallScenario } from "./program.js";

const ROLLOUT = `orrery: 1
name: driven
duration: 10m
hosts: [{ group: web, count: 30, os: { family: rauc, version: "1" }, boot: 2s, install: 2s }]
releases: [{ version: "2", defects: [{ kind: panic-on-boot, hosts: web-23 }] }]
start: {}
timeline:
  - do: rollout
    at: 1s
    to: "2"
    max_reboots: 5
    waves: [{ at: 0s, share: 10% }, { at: 30s, share: 100% }]
    healthy: { unit: multi-user.target }
`;

const PROGRAM = `setTimeout(() => console.log("say issued 7"), 3000);
setInterval(() => {}, 10_000);
`;

const PROPERTIES = `import { unique } from "orrery";
export const always = { "no number is issued twice": unique("issued") };
`;

const QUIET = `quiet_time: skip
timeline: [{ at: 1h, do: power-off, hosts: [n-1, n-2] }]
`;

interface Incident {
  /** The command that writes its log, without `--out`. */
  readonly words: (scratch: Scratch) => readonly string[];
  /** What the view of hosts must show at the end of the story, outside the headline. */
  readonly screen: readonly RegExp[];
  /** What the story on the first screen must show. */
  readonly cause: RegExp;
  /** The name and the text of a red bar on the page. */
  readonly loss: RegExp;
}

/** One incident of each kind that the screen and the page must make plain. */
export const INCIDENTS: Readonly<Record<string, Incident>> = {
  "a driven rollout": {
    words: ({ file }) => ["run", file("driven.yaml", ROLLOUT)],
    screen: [
      /rollout of 2 halted/,
      /web-23 +up .* 2 +failed/,
      /✗ web-23 failed/,
      /waves: 10 % at once/,
    ],
    cause: /► .*web-23/,
    loss: /web-23 update: failed/,
  },
  "a drain": {
    words: () => ["run", "kubernetes/blocked-drain"],
    screen: [
      /lock held by node-1/,
      /node-1 .*cordoned, blocked/,
      /✗ default\/db-1 blocks .* budget default\/db/,
    ],
    cause: /► .*default\/db-1 blocked/,
    loss: /node-1 drain: cordoned, blocked/,
  },
  "a program": {
    words: ({ file }) => [
      "run",
      "--program",
      file("app.mjs", PROGRAM),
      "--properties",
      file("properties.mjs", PROPERTIES),
      "--seed",
      "1",
    ],
    screen: [/app-\d +.*running +issued 7/, /✗ app-\d said issued 7.*\n.*✗ app-\d said issued 7/],
    cause: /✗ .*issued/,
    loss: /app-\d conflict: said issued 7/,
  },
  "real logs": {
    words: () => ["import", "sample:outage"],
    screen: [/1 of 3 members/, /etcd-3 +up +stopped/, /etcd-1 │ \w+ became follower/],
    cause: /► .*etcd-3/,
    loss: /etcd: no quorum/,
  },
  "quiet time": {
    words: ({ file }) => ["run", file("quiet.yaml", smallScenario(QUIET, "61m"))],
    screen: [/1 of 3 members/, /n-1 +DOWN/, /n-2 lost power/],
    cause: /► .*operator/,
    loss: /etcd: no quorum/,
  },
};

/** Writes the log of an incident, and returns its path. */
export async function logOf(name: string, scratch: Scratch): Promise<string> {
  const log = scratch.at(`${name.replaceAll(" ", "-")}.orlog`);
  const ended = await orrery(...(INCIDENTS[name]?.words(scratch) ?? []), "--out", log);
  if (ended.code !== 0 && ended.code !== 1) throw new Error(JSON.stringify(ended));
  return log;
}
