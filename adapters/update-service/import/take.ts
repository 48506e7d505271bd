import { isDeepStrictEqual } from "node:util";
import {
  type AppScope,
  appScope,
  type Change,
  FLATCAR_APP_ID,
  needsSlowStart,
  type ServerState,
  soakOf,
} from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { HttpProblem, problemOf } from "../../protocols/web/index.js";
import { appFrom, channelFrom, groupFrom, reasonFrom, releaseFrom } from "../admin/index.js";
import { filesOf, HOSTED_FOLDER, type PayloadFolder, refusingUnusable } from "../hosts/index.js";
import { type OperatorPort, Unavailable } from "../port.js";
import { Copier, ProxiedClient } from "../upstream/index.js";
import {
  groupSpecOf,
  inheritedPolicy,
  lossesOf,
  onlyHere,
  unusedDefaults,
  unusedTwin,
} from "./differences.js";
import type { Item, Result, Taker } from "./item.js";

/** One item on its way into a service. Methods throw an `HttpProblem` to refuse it. */
class Taking {
  readonly result: Result = { outcome: "unchanged", problems: [], notes: [] };

  constructor(
    private readonly port: OperatorPort,
    private readonly author: string,
    readonly copier: Copier | undefined,
    readonly signal: AbortSignal,
  ) {}

  get state(): ServerState {
    return this.port.state;
  }

  app(id: string): AppScope {
    return appScope(this.state, id) ?? refuse("Its application was not taken over.");
  }

  async change(change: Change): Promise<void> {
    const answer = await this.port.ask({ kind: "change", change, author: this.author });
    if (!answer.ok) throw problemOf(answer);
    if (this.result.outcome === "unchanged") this.result.outcome = "changed";
  }

  /** Makes a change unless the object is as wanted, so that a second import writes nothing. */
  async put(before: unknown, wanted: unknown, change: Change): Promise<void> {
    if (isDeepStrictEqual(before, wanted)) return;
    await this.change(change);
    if (before === undefined) this.result.outcome = "added";
  }
}

function refuse(message: string): never {
  throw new HttpProblem(409, message);
}

type Rows = {
  readonly [Kind in Item["kind"]]: (
    taking: Taking,
    item: Extract<Item, { kind: Kind }>,
  ) => Promise<void>;
};

const ROWS: Rows = {
  async application(taking, { id, json, ids }) {
    const before = taking.state.apps.get(id)?.spec;
    const dialect = before?.dialect ?? (id === FLATCAR_APP_ID ? "flatcar" : "omaha");
    const app = appFrom(json, { id, dialect });
    await taking.put(before, app, { kind: "put-app", app });
    const theirs = new Set(ids);
    for (const { change, note } of unusedDefaults(taking.app(id), theirs)) {
      await taking.change(change);
      taking.result.notes.push(note);
    }
    taking.result.notes.push(...onlyHere(taking.app(id), theirs));
  },

  async package(taking, { appId, id, json, isOffered }) {
    const before = taking.app(appId).records.releases.get(id)?.spec;
    const release = {
      ...releaseFrom(json, id, before),
      ...(isOffered && { wasOffered: true as const }),
    };
    const twin = before === undefined ? unusedTwin(taking.app(appId), release) : undefined;
    if (twin !== undefined) {
      await taking.change({ kind: "delete-release", appId, releaseId: twin });
      taking.result.notes.push(
        "It replaces the same release from the upstream, which had another id.",
      );
    }
    await taking.put(before, release, { kind: "put-release", appId, release, isApproved: true });
    // What no host is offered makes no difference yet.
    taking.result[isOffered ? "problems" : "notes"].push(...lossesOf(json, release));
  },

  async payload({ copier, signal, result, state }, { appId, id, codebase }) {
    const spec =
      state.apps.get(appId)?.releases.get(id)?.spec ?? refuse("Its package was not taken over.");
    if (copier === undefined)
      refuse("It is lost if Nebraska stops, because the service has no --payloads.");
    for (const file of filesOf(spec)) {
      const { isNew } = await copier
        .copy(codebase, file, HOSTED_FOLDER, signal)
        .catch((error) => refuse(`It is lost if Nebraska stops: ${reasonOf(error)}.`));
      if (isNew) result.outcome = "added";
    }
  },

  async channel(taking, { appId, id, json, floors }) {
    const { app, records } = taking.app(appId);
    const before = records.channels.get(id)?.spec;
    const { channel, releaseId } = channelFrom(json, id, before);
    const current = app.channels.get(id)?.packageId ?? null;
    await taking.put(before, channel, { kind: "put-channel", appId, channel, releaseId: current });
    const inChannel = { appId, channelId: id };
    try {
      for (const floor of floors) {
        const reason = reasonFrom(floor);
        if (records.channels.get(id)?.floors.get(floor.id)?.reason !== reason)
          await taking.change({ kind: "set-floor", ...inChannel, releaseId: floor.id, reason });
      }
      if (releaseId === current) return;
      const version = records.releases.get(releaseId ?? "")?.spec.version ?? "";
      const stop = records.stops?.get(version);
      if (stop !== undefined) refuse(`Nebraska offers ${version}, which was ${stop.status} here.`);
      await taking.change({ kind: "put-channel", appId, channel, releaseId });
    } catch (error) {
      if (!isRefusal(error)) throw error;
      const kept = records.releases.get(current ?? "")?.spec.version ?? "nothing";
      taking.result.problems.push(`${error.message} The channel still offers ${kept}.`);
    }
  },

  async group(taking, { appId, id, json }) {
    const scope = taking.app(appId);
    const before = groupSpecOf(scope, id);
    const group = groupFrom(json, id, before && inheritedPolicy(before));
    await taking.put(before, group, { kind: "put-group", appId, group });
    const { notes } = taking.result;
    if (!group.policy.updatesEnabled) notes.push("Its updates are switched off, as in Nebraska.");
    if (!soakOf(group.policy))
      notes.push(
        "It has no soak time, so a release that fails late can reach every host. Set one, such as 2 hours (policy_soak).",
      );
    if (needsSlowStart(group.policy))
      notes.push(
        "It has no limit, so all hosts have a release before one is missed. Switch on its slow start (policy_slow_start).",
      );
    if (scope.records.channels.get(group.channelId ?? "")?.spec.arch === "all")
      notes.push(
        "Its channel is for all processors. Nebraska gives such a group no hosts, but this service does.",
      );
  },
};

const isRefusal = (error: unknown): error is HttpProblem =>
  error instanceof HttpProblem && !(error instanceof Unavailable);

/** Returns what takes items into a service. It rejects with `Unavailable` if the log cannot be written. */
export function takerOf(
  port: OperatorPort,
  payloads: PayloadFolder | undefined,
): (author: string, signal: AbortSignal) => Taker {
  const checked = refusingUnusable(port, payloads);
  const copier = payloads && new Copier(payloads, new ProxiedClient());
  return (author, signal) => async (items) => {
    const results: Result[] = [];
    for (const item of items) {
      signal.throwIfAborted();
      const taking = new Taking(checked, author, copier, signal);
      const row = ROWS[item.kind] as (taking: Taking, item: Item) => Promise<void>;
      await row(taking, item).catch((error) => {
        if (!isRefusal(error)) throw error;
        taking.result.outcome = "refused";
        taking.result.problems.push(error.message);
      });
      results.push(taking.result);
    }
    return results;
  };
}
