import { type Micros, SECOND, stepInPlace } from "../../../core/kernel/index.js";
import {
  type InstanceStatus,
  type NebraskaPolicy,
  type OmahaResponse,
  type Package,
  type ServiceFact,
  type ServiceState,
  type ServiceStimulus,
  updateService,
} from "../../../core/models/update/index.js";
import type { Suite } from "../suite.js";
import {
  type Answer,
  DENIALS,
  type Operation,
  play,
  readStories,
  requestOf,
  type Story,
  type StoryPolicy,
  type StoryServer,
  zonesOf,
} from "./story.js";

/** The update service, compared with the answers and the database of a real Nebraska. */
export const nebraska: Suite = {
  name: "nebraska",
  about: "update requests, operators and the resulting states, against Nebraska 30a488d8",
  async run(dataDir, report) {
    for (const story of readStories(dataDir, report)) await play(story, new Server(story), report);
  },
};

const APP = "app";

/** Any time above 0: requests that are read before a grant is written. */
const RACE: Micros = 1;

/** The real server's numbers. */
const STATUS: Readonly<Record<InstanceStatus, number>> = {
  Undefined: 1,
  UpdateGranted: 2,
  Error: 3,
  Complete: 4,
  Installed: 5,
  Downloaded: 6,
  Downloading: 7,
  OnHold: 8,
};

/** A model of the server. */
class Server implements StoryServer {
  #now: Micros = 0;
  readonly #state: ServiceState;
  readonly #tracks: readonly string[];
  readonly #urls = new Map<string, string>();
  readonly #replies = new Map<number, OmahaResponse>();
  readonly #facts: ServiceFact[] = [];
  #timers: string[] = [];
  #nextId = 1;

  constructor(story: Story) {
    this.#tracks = Object.keys(story.groups).sort();
    this.#state = updateService.create({
      profile: "faithful",
      grantLatency: RACE,
      epoch: story.start * SECOND,
      zones: zonesOf(story),
      applications: [
        {
          id: APP,
          dialect: story.app === "other" ? "omaha" : "flatcar",
          packages: story.packages.map((version) => this.#package(version)),
          channels: Object.entries(story.channels).map(([id, channel]) => ({
            id,
            packageId: channel.package || null,
            floors: channel.floors ?? [],
          })),
          groups: Object.entries(story.groups).map(([id, group]) => ({
            id,
            track: id,
            channelId: group.channel || null,
            policy: policyOf(group.policy),
          })),
        },
      ],
    });
  }

  wait(time: Micros): void {
    this.#now += time;
  }

  send(host: number, version: string, what: string): string {
    const id = this.#ask(host, version, what);
    this.#fireTimers();
    return this.#answerTo(id);
  }

  race(answers: readonly Answer[]): readonly string[] {
    const ids = answers.map(([host, version]) => this.#ask(host, version, "p c"));
    this.#fireTimers();
    return ids.map((id) => this.#answerTo(id));
  }

  #answerTo(id: number): string {
    const reply = this.#replies.get(id);
    if (reply === undefined) return "no reply";
    const { appStatus, updateCheck } = reply;
    if (appStatus !== "ok") return DENIALS[appStatus] ?? appStatus;
    if (updateCheck === null) return "ok";
    if (updateCheck.status === "ok") {
      const { urls, version } = updateCheck.manifest;
      return urls[0] === this.#urlOf(version) ? `+${version}` : `+${version} from ${urls[0]}`;
    }
    if (updateCheck.status !== "releases") return "no";
    const releases = updateCheck.releases.map(
      ({ version, isFloor, isTarget }) => `${version}${isFloor ? "f" : ""}${isTarget ? "t" : ""}`,
    );
    return `+${releases.join(",")}`;
  }

  stateOf(host: number): unknown[] | null {
    const instance = this.#instance(host);
    if (instance === undefined) return null;
    const { status, version, lastUpdateVersion, lastGranted, lastCheck, groupId } = instance;
    const granted = lastUpdateVersion === null ? -1 : lastGranted / SECOND;
    return [
      numberOf(status),
      version,
      lastUpdateVersion ?? "",
      instance.updateInProgress ? 1 : 0,
      granted,
      lastCheck / SECOND,
      ...(groupId === this.#tracks[0] ? [] : [groupId]),
    ];
  }

  groupState(name: string): [number, number] {
    const group = this.#state.applications.get(APP)?.groups.get(name);
    return [Number(group?.policy.updatesEnabled), Number(group?.rolloutInProgress)];
  }

  logged(group: string): [string, string] {
    const versions = (event: string): string[] =>
      this.#facts.flatMap((fact) =>
        fact.kind === "service.rollout" && fact.group === group && fact.rollout === event
          ? fact.version
          : [],
      );
    return [[...new Set(versions("started"))].join(" "), versions("finished").join(" ")];
  }

  operate(step: Operation): void {
    const app = { appId: APP } as const;
    switch (step[1]) {
      case "package":
        this.#tell({ kind: "add-package", ...app, package: this.#package(step[2]) });
        return;
      case "url":
        this.#urls.set(step[2], step[3]);
        this.#tell({ kind: "add-package", ...app, package: this.#package(step[2]) });
        return;
      case "channel":
        this.#tell({
          kind: "set-channel",
          ...app,
          channelId: step[2],
          packageId: step[3] || null,
        });
        return;
      case "floor": {
        const [, , channelId, version, isOn] = step;
        const channel = this.#state.applications.get(APP)?.channels.get(channelId);
        const others = (channel?.floors ?? []).filter((floor) => floor !== version);
        const floors = isOn ? [...others, version] : others;
        this.#tell({ kind: "set-floors", ...app, channelId, floors });
        return;
      }
      case "follow":
        this.#tell({
          kind: "set-group-channel",
          ...app,
          groupId: step[2],
          channelId: step[3] || null,
        });
        return;
      case "policy":
        this.#tell({ kind: "set-policy", ...app, groupId: step[2], policy: policyOf(step[3]) });
        return;
      case "updates":
        this.#tell({ kind: "set-updates", ...app, groupId: step[2], enabled: step[3] });
        return;
    }
  }

  #ask(host: number, version: string, what: string): number {
    const id = this.#nextId++;
    const request = requestOf(APP, host, version, what, this.#tracks[0] ?? "");
    this.#tell({ kind: "omaha-request", id, request });
    return id;
  }

  #tell(stimulus: ServiceStimulus): void {
    const { facts, effects } = stepInPlace(updateService, this.#state, stimulus, this.#now);
    this.#facts.push(...facts);
    for (const effect of effects) {
      if (effect.kind === "arm-timer") this.#timers.push(effect.timer);
      else this.#replies.set(effect.id, effect.response);
    }
  }

  #fireTimers(): void {
    const timers = this.#timers;
    this.#timers = [];
    for (const timer of timers) this.#tell({ kind: "timer", timer });
  }

  #instance(host: number) {
    return this.#state.applications.get(APP)?.instances.get(String(host));
  }

  #urlOf(version: string): string {
    return this.#urls.get(version) ?? `https://dl.test/${version}/`;
  }

  #package(version: string): Package {
    return {
      id: version,
      version,
      urls: [this.#urlOf(version)],
      filename: "update.gz",
      sizeBytes: 1,
      sha256: "",
      disablePayloadBackoff: true,
      channelsBlacklist: [],
    };
  }
}

function numberOf(status: InstanceStatus | null): number {
  return status === null ? 0 : STATUS[status];
}

function policyOf(policy: StoryPolicy): NebraskaPolicy {
  return {
    updatesEnabled: policy.on,
    safeMode: policy.safe,
    officeHours: policy.office,
    timezone: policy.zone,
    maxUpdatesPerPeriod: policy.max,
    periodInterval: policy.period * SECOND,
    updateTimeout: policy.timeout * SECOND,
  };
}
