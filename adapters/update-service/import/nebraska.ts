/** Reads the admin API of Nebraska 30a488d8 (backend/api/spec.yaml), with GET only. */

import * as z from "zod";
import { ARCHES } from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { read } from "../../protocols/web/index.js";
import { HOSTED_FOLDER } from "../hosts/index.js";
import type { ProxiedClient } from "../upstream/index.js";
import type { Item } from "./item.js";

export interface Nebraska {
  /** Of its web interface, with a slash at the end. */
  readonly url: URL;
  readonly token: string | undefined;
}

export interface Catalog {
  /** Each comes after those that it names. */
  readonly items: readonly Item[];
  /** Sentences about the switch. */
  readonly notes: readonly string[];
}

/** The catalog cannot be read whole, so nothing of it is imported. */
export class Unreadable extends Error {
  /** @param status - of the reply that was no JSON or no success; 0 for other reasons */
  constructor(
    readonly found: string,
    readonly advice: string,
    readonly status = 0,
  ) {
    super(found);
  }
}

const PER_PAGE = 500;

const object = z.looseObject({
  id: z.string({ error: "an id" }),
  name: z.string().catch(""),
  version: z.string().catch(""),
});

type Listed = z.infer<typeof object>;

const totals = z.looseObject({ totalCount: z.int({ error: "the length of the list" }) });

/** The reading of one catalog. */
interface Reading extends Nebraska {
  readonly client: ProxiedClient;
  readonly notes: Set<string>;
}

/** @throws Unreadable */
export async function readNebraska(nebraska: Nebraska, client: ProxiedClient): Promise<Catalog> {
  const items: Item[] = [];
  const notes = new Set<string>();
  const reading = { ...nebraska, client, notes };
  let hosts = 0;
  // The oldest first, as they were made.
  for (const app of (await list(reading, "apps", "applications")).reverse()) {
    items.push(...(await readApp(reading, app)));
    hosts += z.object({ count: z.number() }).safeParse(app.instances).data?.count ?? 0;
  }
  if (hosts > 0) {
    notes.add(
      `Nebraska's hosts (${hosts}) register here with their next check. Their histories, and aliases that were set in Nebraska, stay behind.`,
    );
  }
  return { items, notes: [...notes] };
}

async function readApp(
  reading: Reading,
  { groups: _groups, channels: _channels, ...app }: Listed,
): Promise<Item[]> {
  const appId = app.id;
  const inApp = (key: string) => list(reading, `apps/${encodeURIComponent(appId)}/${key}`, key);
  const named = (kind: string, { id, name, version, arch }: Listed) => {
    const processor = typeof arch === "number" ? ` (${ARCHES[arch] ?? arch})` : "";
    return { label: `${app.name}: ${kind} ${name || version}${processor}`, appId, id };
  };
  const channels: Extract<Item, { kind: "channel" }>[] = [];
  for (const { package: _, ...json } of await inApp("channels")) {
    const floors = (await readFloors(reading, json.id)).map(({ id, floor_reason }) => ({
      id,
      floor_reason,
    }));
    channels.push({ kind: "channel", ...named("channel", json), json, floors });
  }
  const groups = (await inApp("groups"))
    .reverse()
    .map(({ channel: _, ...json }): Item => ({ kind: "group", ...named("group", json), json }));
  const offered = new Set(
    channels.flatMap(({ json, floors }) => [json.package_id, ...floors.map(({ id }) => id)]),
  );
  const packages: Item[] = [];
  for (const json of (await inApp("packages")).reverse()) {
    const isOffered = offered.has(json.id);
    packages.push({ kind: "package", ...named("package", json), json, isOffered });
    const hosted = await hostedFiles(reading, json);
    if (hosted === null) continue;
    const { address, codebase } = hosted;
    if (isOffered) packages.push({ kind: "payload", ...named("payload", json), codebase });
    reading.notes.add(
      isOffered
        ? `Hosts download Nebraska's own payloads from ${address}. This service serves its copies below /${HOSTED_FOLDER}/ too, so let that address lead here, and make it the --url, before you stop Nebraska, or give the packages the URL /payloads/${HOSTED_FOLDER}/.`
        : `The files of packages that no channel offers were not copied from ${address}. Before you publish one, copy them to payloads/${HOSTED_FOLDER}/.`,
    );
  }
  const contents = [...packages, ...channels, ...groups];
  const floorIds = channels.flatMap(({ id, floors }) => floors.map((floor) => `${id}/${floor.id}`));
  const ids = [...new Set(contents.map(({ id }) => id)), ...floorIds];
  return [{ kind: "application", label: app.name, appId, id: appId, json: app, ids }, ...contents];
}

/** If Nebraska serves the files of a package itself, returns where hosts get them and where this command can. */
async function hostedFiles(
  { url, client }: Reading,
  { url: given, filename }: Listed,
): Promise<Record<"address" | "codebase", string> | null> {
  if (typeof given !== "string" || !URL.canParse(given)) return null;
  const { origin, pathname } = new URL(given);
  if (!pathname.endsWith(`/${HOSTED_FOLDER}/`)) return null;
  const codebase = new URL(`${HOSTED_FOLDER}/`, url);
  const hosted = { address: origin + pathname, codebase: codebase.href };
  if (origin === url.origin && pathname === codebase.pathname) return hosted;
  // That is another name of Nebraska (-nebraska-url), or another server. For a file that it lacks, Nebraska sends its page.
  const { statusCode, headers, body } = await client
    .get(new URL(encodeURIComponent(String(filename)), codebase), {
      headers: { Range: "bytes=0-0" },
    })
    .catch((error) => noReply(url, error));
  await body.dump();
  return statusCode === 206 && !headers["content-type"]?.includes("text/html") ? hosted : null;
}

function noReply({ host }: URL, error: unknown): never {
  throw new Unreadable(
    `no reply from ${host} (${reasonOf(error)})`,
    "Check the address, and HTTP_PROXY, HTTPS_PROXY and NO_PROXY",
  );
}

/** A Nebraska from before floors replies to the unknown route with its page, or with one of these. */
const NO_SUCH_ROUTE = [200, 400, 404];

async function readFloors(reading: Reading, channelId: string): Promise<Listed[]> {
  try {
    return await list(reading, `channels/${encodeURIComponent(channelId)}/floors`, "packages");
  } catch (error) {
    if (!(error instanceof Unreadable && NO_SUCH_ROUTE.includes(error.status))) throw error;
    reading.notes.add("This Nebraska has no route for floors, so none were read.");
    return [];
  }
}

async function list(reading: Reading, path: string, key: string): Promise<Listed[]> {
  const found = new Map<string, Listed>();
  const readPage = async (page: number, size: number): Promise<number> => {
    const body = await get(reading, path, `page=${page}&perpage=${size}`);
    try {
      const { totalCount, [key]: listed } = read(totals, body);
      for (const one of read(z.array(object), listed ?? [])) found.set(one.id, one);
      return totalCount;
    } catch (error) {
      throw new Unreadable(
        `a reply to /api/${path} that is no list of Nebraska`,
        reasonOf(error).replace(/\.$/, ""),
      );
    }
  };
  let [total, before] = [Infinity, -1];
  for (let page = 1; found.size < total && found.size > before; page++) {
    before = found.size;
    total = await readPage(page, PER_PAGE);
  }
  if (found.size === total) return [...found.values()];
  // Packages with one version have no order among themselves, so two pages can overlap and miss one.
  found.clear();
  total = await readPage(1, total + PER_PAGE);
  if (found.size === total) return [...found.values()];
  throw new Unreadable(
    `${found.size} of ${total} objects in /api/${path}`,
    "Try again while nobody changes Nebraska",
  );
}

async function get({ url, token, client }: Reading, path: string, query: string): Promise<unknown> {
  const headers = token === undefined ? {} : { Authorization: `Bearer ${token}` };
  const { status, text } = await client
    .get(new URL(`api/${path}?${query}`, url), { headers })
    .then(async ({ statusCode, body }) => ({ status: statusCode, text: await body.text() }))
    .catch((error) => noReply(url, error));
  // With GitHub's login, a request without a token is redirected.
  const needsLogin = status === 401 || status === 403 || (status >= 300 && status < 400);
  const advice = needsLogin
    ? "Check the URL's scheme, and give a valid token with --token-file or NEBRASKA_BEARER_TOKEN"
    : "Give the address of Nebraska's web interface, and check its log";
  if (status !== 200) throw new Unreadable(`status ${status} for /api/${path}`, advice, status);
  try {
    return JSON.parse(text);
  } catch {
    throw new Unreadable(`no JSON in the reply to /api/${path}`, advice, status);
  }
}
