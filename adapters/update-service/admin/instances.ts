import * as z from "zod";
import { ascending, type Micros } from "../../../core/kernel/index.js";
import type { Instance } from "../../../core/models/update/index.js";
import { type HostRecord, historyOf, STATUSES } from "../../../core/operate/update-server/index.js";
import { fields } from "../../protocols/web/index.js";
import { type App, type Call, type Json, lookUp, missing, type Route } from "./call.js";
import { GROUP, groupOf } from "./groups.js";
import { anyText, lookBack } from "./values.js";

const filter = z.object({
  status: fields.digits(fields.whole(0, STATUSES.length - 1).default(0)),
  version: anyText,
  sortFilter: anyText,
  sortOrder: anyText,
  searchFilter: fields.parameter(z.enum(["All", "id", "alias", "ip"]).optional()),
  searchValue: anyText,
});

const historyQuery = z.object({ limit: fields.digits(fields.count.default(0)) });
const config = z.object({ alias: fields.text(256) });

const INSTANCE = `${GROUP}/instances/:instance`;

/** Hosts, which Nebraska calls instances. As there, a single host is found whichever group the path names. */
export const INSTANCES: readonly Route[] = [
  ["get", `${GROUP}/instances`, list],
  ["get", `${GROUP}/instancescount`, (call) => ({ count: recentInstances(call).length })],
  ["get", INSTANCE, (call) => instanceJson(call, call.app(), call.part("instance"))],
  ["get", `${INSTANCE}/status_history`, history],
  ["put", "/instances/:instance", rename],
  [
    "post",
    `${INSTANCE}/retry`,
    (call) =>
      call.change({ kind: "retry-host", appId: call.app().id, host: call.part("instance") }),
  ],
  [
    "delete",
    INSTANCE,
    (call) =>
      call.change({ kind: "forget-host", appId: call.app().id, host: call.part("instance") }),
  ],
];

/** Go's zero time. */
const NEVER = "0001-01-01T00:00:00Z";

const hostOf = (app: App, id: string): HostRecord => lookUp(app.hosts, "instance", id);

/** The hosts of the group in the path that have checked within a time. */
export function recentInstances(
  call: Call,
  within: Micros = call.query(lookBack).duration.length,
): Instance[] {
  const app = call.app();
  const { id } = groupOf(app, call.part("group"));
  return [...app.service.instances.values()].filter(
    ({ groupId, lastCheck }) => groupId === id && lastCheck > call.now - within,
  );
}

function instanceJson(call: Call, app: App, id: string): Json {
  const { address, alias, createdAt, platform, firstVersion } = hostOf(app, id);
  const instance = lookUp(app.service.instances, "instance", id);
  const granted = instance.lastUpdateVersion;
  const created = { created_ts: call.time(createdAt) };
  return {
    id,
    ip: address,
    ...(platform && { oem: platform }),
    ...(firstVersion && { aleph_version: firstVersion }),
    ...created,
    application: {
      instance_id: id,
      application_id: app.id,
      group_id: instance.groupId,
      version: instance.version,
      ...created,
      status: STATUSES.indexOf(instance.status),
      last_check_for_updates: call.time(instance.lastCheck),
      last_update_granted_ts: granted === null ? NEVER : call.time(instance.lastGranted),
      last_update_version: granted ?? "",
      update_in_progress: instance.updateInProgress,
    },
    ...(alias !== "" && { alias }),
  };
}

function list(call: Call): Json {
  const app = call.app();
  const { status, version, sortFilter, sortOrder, searchFilter, searchValue } = call.query(filter);
  const wanted = searchValue.toLowerCase();
  const found: { id: string; alias: string; key: string | number }[] = [];
  for (const instance of recentInstances(call)) {
    if (status !== 0 && (instance.status ?? "Undefined") !== STATUSES[status]) continue;
    if (version !== "" && instance.version !== version) continue;
    const { host: id, lastCheck } = instance;
    const host = hostOf(app, id);
    // In this list, Nebraska gives a host without an alias its id as one.
    const [alias, ip] = [host.alias || id, host.address];
    if (searchFilter !== undefined) {
      const texts = searchFilter === "All" ? [id, alias, ip] : [{ id, alias, ip }[searchFilter]];
      if (!texts.some((text) => text.toLowerCase().includes(wanted))) continue;
    }
    const key = sortFilter === "1" ? sortable(ip) : sortFilter === "2" ? lastCheck : alias;
    found.push({ id, alias, key });
  }
  found.sort((left, right) => ascending(left.key, right.key) || ascending(left.id, right.id));
  const { items } = call.slice(sortOrder === "0" ? found : found.reverse());
  const instances = items.map(({ id, alias }) => ({ ...instanceJson(call, app, id), alias }));
  return { total: found.length, instances };
}

/** Puts 10.0.0.9 before 10.0.0.10. */
const sortable = (address: string): string =>
  address.replace(/\w+/g, (part) => part.padStart(4, "0"));

function history(call: Call): Json[] {
  return historyOf(hostOf(call.app(), call.part("instance")))
    .filter(({ status }) => status !== null)
    .reverse()
    .slice(0, call.query(historyQuery).limit || 20)
    .map(({ status, version, at, errorCode }) => ({
      status: STATUSES.indexOf(status),
      version,
      // Nebraska's description demands this spelling.
      verison: version,
      created_ts: call.time(at),
      error_code: status === "Error" ? String(errorCode) : "",
    }));
}

/** A host gets the alias in all its applications. */
async function rename(call: Call): Promise<Json> {
  const host = call.part("instance");
  const { alias } = call.body(config);
  const apps = call.apps().filter(({ hosts }) => hosts.has(host));
  const first = apps[0] ?? missing("instance", host);
  await Promise.all(
    apps.map(({ id }) => call.change({ kind: "rename-host", appId: id, host, alias })),
  );
  return instanceJson(call, call.app(first.id), host);
}
