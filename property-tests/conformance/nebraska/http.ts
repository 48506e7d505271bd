import { type Element, parseXml, writeElement } from "../../../adapters/protocols/etcd/index.js";
import { ADMIN, send } from "../../../adapters/protocols/web/testing/client.js";
import { memoryPort } from "../../../adapters/update-service/testing/memory-port.js";
import { packageOf, type Served, served } from "../../../adapters/update-service/testing/served.js";
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import type { OmahaRequest } from "../../../core/models/update/index.js";
import { FLATCAR_APP_ID, firstChanges } from "../../../core/operate/update-server/index.js";
import type { Suite } from "../suite.js";
import {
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

/** The sample has one story in so many. */
const ONE_IN = 20;

/** The stories again, with the XML of hosts and the JSON of administrators. The service has no races. */
export const nebraskaHttp: Suite = {
  name: "nebraska-http",
  about: "the same stories through the HTTP routes of update-service, against Nebraska 30a488d8",
  async run(dataDir, report, isFull) {
    const stories = readStories(dataDir, report).filter(({ steps }) =>
      steps.every(([, kind]) => kind !== "race"),
    );
    for (const story of stories.filter((_, index) => isFull || index % ONE_IN === 0)) {
      const tables = zonesOf(story);
      const zones = (zone: string) => tables.find(({ name }) => name === zone)?.table ?? null;
      const service = await served(
        memoryPort({ profile: "faithful", epoch: story.start * SECOND, zones }),
      );
      try {
        const server = new Server(story, service);
        await server.prepare();
        await play(story, server, report);
      } finally {
        await service.close();
      }
    }
  },
};

type Kind = "packages" | "channels" | "groups";

class Server implements StoryServer {
  readonly #story: Story;
  readonly #service: Served;
  readonly #firstGroup: string;
  /** By kind and name. */
  readonly #ids = new Map<string, string>();
  readonly #urls = new Map<string, string>();
  #appId = FLATCAR_APP_ID;

  constructor(story: Story, service: Served) {
    this.#story = story;
    this.#service = service;
    this.#firstGroup = Object.keys(story.groups).sort()[0] ?? "";
  }

  async prepare(): Promise<void> {
    const { api, port } = this.#service;
    const { app, packages, channels, groups } = this.#story;
    for (const change of firstChanges().filter(({ kind }) => kind === "put-app")) {
      await port.ask({ kind: "change", change, author: "test" });
    }
    if (app === "other") this.#appId = (await api("POST /api/apps", { name: app })).id;
    for (const version of packages) await this.operate([0, "package", version]);
    for (const [name, channel] of Object.entries(channels)) {
      await this.#add("channels", name, {
        name,
        arch: 1,
        package_id: this.#id("packages", channel.package),
      });
      for (const floor of channel.floors ?? []) await this.operate([0, "floor", name, floor, true]);
    }
    for (const [name, { channel, policy }] of Object.entries(groups)) {
      await this.#add("groups", name, {
        name,
        track: name,
        channel_id: this.#id("channels", channel),
        ...policyOf(policy),
      });
    }
  }

  wait(time: Micros): void {
    this.#service.port.advance(time);
  }

  async send(host: number, version: string, what: string): Promise<string> {
    const body = xmlOf(
      requestOf(this.#appId, host, version, what, this.#firstGroup),
      what.includes("demand"),
    );
    const { text } = await send(this.#service.url, "POST /v1/update/", {
      body,
      headers: { "content-type": "text/xml" },
    });
    const app = child(parseXml(Buffer.from(text)), "app");
    const check = child(app, "updatecheck");
    const [status = "", result] = [app, check].map((element) => element?.attributes.get("status"));
    if (status !== "ok") return result === "error-internal" ? (DENIALS[status] ?? text) : text;
    if (check === undefined) return "ok";
    if (result !== "ok") return result === "noupdate" ? "no" : text;
    const manifests = check.children
      .filter(({ name }) => name === "manifest")
      .map(({ attributes }) => attributes);
    const last = manifests.at(-1)?.get("version") ?? "";
    const url = child(child(check, "urls"), "url")?.attributes.get("codebase");
    if (url !== (this.#urls.get(last) ?? `https://dl.test/${last}/`)) return text;
    const releases = manifests.map(
      (one) =>
        `${one.get("version")}${one.has("is_floor") ? "f" : ""}${one.has("is_target") ? "t" : ""}`,
    );
    return `+${releases.join(",")}`;
  }

  operate(step: Operation): Promise<void> {
    const [, , name] = step;
    const edit = (kind: Kind, changed: object) =>
      this.#service.edit(this.#path(kind, name), changed);
    switch (step[1]) {
      case "package":
        return this.#add("packages", name, packageOf(name));
      case "url":
        this.#urls.set(name, step[3]);
        return edit("packages", { url: step[3] });
      case "channel":
        return edit("channels", { package_id: this.#id("packages", step[3]) });
      case "floor": {
        const path = `/api/channels/${this.#id("channels", name)}/floors/${this.#id("packages", step[3])}`;
        return this.#service.api(`${step[4] ? "PUT" : "DELETE"} ${path}`);
      }
      case "follow":
        return edit("groups", { channel_id: this.#id("channels", step[3]) });
      case "policy":
        return edit("groups", policyOf(step[3]));
      case "updates":
        return edit("groups", { policy_updates_enabled: step[3] });
    }
  }

  async stateOf(host: number): Promise<unknown[] | null> {
    const line = `GET ${this.#path("groups", this.#firstGroup)}/instances/${host}`;
    const { status, json } = await send(this.#service.url, line, ADMIN);
    if (status === 404) return null;
    const known = json.application;
    const seconds = (utc: string): number =>
      Math.max(-1, Date.parse(utc) / 1_000 - this.#story.start);
    const others = Object.keys(this.#story.groups).filter((name) => name !== this.#firstGroup);
    return [
      known.status,
      known.version,
      known.last_update_version,
      Number(known.update_in_progress),
      seconds(known.last_update_granted_ts),
      seconds(known.last_check_for_updates),
      ...others.filter((name) => this.#id("groups", name) === known.group_id),
    ];
  }

  async groupState(name: string): Promise<[number, number]> {
    const group = await this.#service.api(`GET ${this.#path("groups", name)}`);
    return [Number(group.policy_updates_enabled), Number(group.rollout_in_progress)];
  }

  async #add(kind: Kind, name: string, body: object): Promise<void> {
    const { id } = await this.#service.api(`POST /api/apps/${this.#appId}/${kind}`, body);
    this.#ids.set(`${kind} ${name}`, id);
  }

  #id(kind: Kind, name: string): string {
    return this.#ids.get(`${kind} ${name}`) ?? "";
  }

  #path(kind: Kind, name: string): string {
    return `/api/apps/${this.#appId}/${kind}/${this.#id(kind, name)}`;
  }
}

function child(parent: Element | null | undefined, wanted: string): Element | undefined {
  return parent?.children.find(({ name }) => name === wanted);
}

function policyOf(policy: StoryPolicy): object {
  return {
    policy_updates_enabled: policy.on,
    policy_safe_mode: policy.safe,
    policy_office_hours: policy.office,
    policy_timezone: policy.zone,
    policy_max_updates_per_period: policy.max,
    policy_period_interval: `${policy.period} seconds`,
    policy_update_timeout: `${policy.timeout} seconds`,
  };
}

function xmlOf(request: OmahaRequest, isOnDemand: boolean): string {
  const { appId, version, track, machineId, syncer } = request;
  const app = writeElement(
    "app",
    {
      appid: `{${appId}}`,
      version,
      track,
      machineid: machineId,
      board: "amd64-usr",
      multi_manifest_ok: syncer === "all-releases",
    },
    request.ping ? "<ping/>" : "",
    request.updateCheck ? "<updatecheck/>" : "",
    ...request.events.map(({ type, result, errorCode = null, previousVersion = null }) =>
      writeElement("event", {
        eventtype: type,
        eventresult: result,
        errorcode: errorCode,
        previousversion: previousVersion,
      }),
    ),
  );
  const updater = syncer === undefined ? "update_engine-0.4.10" : "CoreOSUpdateEngine-0.1.0.0";
  const installsource = isOnDemand ? "ondemandupdate" : "scheduler";
  return writeElement("request", { protocol: "3.0", version: updater, installsource }, app);
}
