/** Requests to the API of Kubernetes, whatever carries them. */

import * as z from "zod";
import { parseJson } from "../../../core/kernel/index.js";
import { withoutSecrets, withoutUrlSecrets } from "../../../sim/secrets/index.js";

/** How the API server refuses a request. */
export const statusSchema = z.object({
  kind: z.literal("Status"),
  code: z.int(),
  reason: z.string().default(""),
  message: z.string().default(""),
  details: z
    .object({
      causes: z
        .array(z.object({ reason: z.string().default(""), message: z.string().default("") }))
        .default([]),
    })
    .prefault({}),
});

type Status = z.output<typeof statusSchema>;

const MESSAGE_MAX = 1_000;

/** A request has failed. The message is one line, without the secrets of URLs. */
export class KubectlFailure extends Error {
  /** Null unless the API server itself has refused the request. A proxy on the way may use the same codes. */
  readonly status: Status | null;

  constructor(message: string, status: Status | null = null) {
    const words = message
      .slice(0, 10 * MESSAGE_MAX)
      .trim()
      .split(/\s+/);
    super(withoutSecrets(words.map(withoutUrlSecrets).join(" ")).slice(0, MESSAGE_MAX));
    this.status = status;
  }
}

/** Returns the body of a successful reply. A PATCH is a merge patch. @throws KubectlFailure */
export type Send = (
  method: "GET" | "POST" | "PATCH",
  path: string,
  body?: object,
) => Promise<string>;

export interface Query {
  /** The plural with its group, such as `pods` or `replicas.longhorn.io`. */
  readonly resource: string;
  /** Default: all. */
  readonly namespace?: string | undefined;
  /** Such as `spec.nodeName=a`. */
  readonly fieldSelector?: string | undefined;
}

export interface Page {
  readonly text: string;
  readonly items: readonly unknown[];
  /** The token of the next page, or "". */
  readonly next: string;
}

/** A connection to one cluster. It serves any number of requests, also after a failure or `close`. */
export interface Kubectl {
  readonly send: Send;
  /** Yields at least one page, or none if discovery succeeds and lacks the resource. @throws KubectlFailure */
  pages(query: Query): AsyncIterable<Page>;
  /** Ends its process. The end of ours does so too. */
  close(): void;
}

/** Null if the text is no such JSON. The parser's message is dropped, because objects may hold secrets. */
export function parsed<Value>(schema: z.ZodType<Value>, text: string): Value | null {
  return schema.safeParse(parseJson(text)).data ?? null;
}

export const NO_LIST = "the reply is no whole list";

const listSchema = z.object({
  items: z.array(z.unknown()).nullable(),
  metadata: z.object({ continue: z.string().default("") }).prefault({}),
});

/** @throws KubectlFailure if the text is cut, or is something else, such as a proxy's login page */
export function pageOf(text: string): Page {
  const list = parsed(listSchema, text);
  if (list === null) throw new KubectlFailure(NO_LIST);
  return { text, items: list.items ?? [], next: list.metadata.continue };
}

/** Every cluster serves these groups, in the version v1. "" is the core group. */
const BUILT_IN =
  /^(?:|apps|batch|policy|(?:admissionregistration|apiextensions|networking|rbac\.authorization|scheduling|storage)\.k8s\.io)$/;

const groupsSchema = z.object({
  groups: z.array(
    z.object({ name: z.string(), versions: z.array(z.object({ groupVersion: z.string() })) }),
  ),
});
const resourcesSchema = z.object({
  resources: z.array(z.object({ name: z.string(), namespaced: z.boolean().default(true) })),
});

/**
 * The path of a list, or null if the cluster lacks the resource. Only the resource's own group is asked, because healthy clusters
 * often have another one that is down, such as that of metrics. Nothing is cached, because an operator may be installed at any time.
 *
 * @throws KubectlFailure
 */
export async function pathOf(send: Send, { resource, namespace }: Query): Promise<string | null> {
  const [plural, ...labels] = resource.split(".");
  const group = labels.join(".");
  const scope = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
  if (BUILT_IN.test(group)) return `${group ? `/apis/${group}` : "/api"}/v1${scope}/${plural}`;
  async function discover<Value>(schema: z.ZodType<Value>, path: string): Promise<Value> {
    // A refusal of discovery must not pass for a role that leaves out the resource.
    const text = await send("GET", path).catch((error: Error) => {
      throw new KubectlFailure(`discovery failed: ${error.message}`);
    });
    const value = parsed(schema, text);
    if (value === null) throw new KubectlFailure(`discovery failed: ${NO_LIST}`);
    return value;
  }
  const { groups } = await discover(groupsSchema, "/apis");
  // The server names the preferred version first.
  for (const { groupVersion } of groups.find(({ name }) => name === group)?.versions ?? []) {
    const { resources } = await discover(resourcesSchema, `/apis/${groupVersion}`);
    const served = resources.find(({ name }) => name === plural);
    if (served) return `/apis/${groupVersion}${served.namespaced ? scope : ""}/${plural}`;
  }
  return null;
}

/** As in kubectl. Larger pages cost memory. */
const PAGE_OBJECTS = 500;

/** As `Kubectl.pages`. If a page fails, as with 410, the whole listing does. */
export async function* pagesOf(send: Send, query: Query): AsyncGenerator<Page> {
  const path = await pathOf(send, query);
  if (path === null) return;
  const search = new URLSearchParams({ limit: String(PAGE_OBJECTS) });
  if (query.fieldSelector !== undefined) search.set("fieldSelector", query.fieldSelector);
  do {
    const page = pageOf(await send("GET", `${path}?${search}`));
    if (page.next === search.get("continue")) throw new KubectlFailure(NO_LIST);
    yield page;
    search.set("continue", page.next);
  } while (search.get("continue") !== "");
}

/** The items of all pages. @throws KubectlFailure */
export async function listed<Item>(
  kubectl: Kubectl,
  item: z.ZodType<Item>,
  query: Query,
): Promise<Item[]> {
  const pages: Item[][] = [];
  for await (const { items } of kubectl.pages(query)) {
    const { data } = item.array().safeParse(items);
    if (data === undefined) throw new KubectlFailure(`the list of ${query.resource} is unreadable`);
    pages.push(data);
  }
  return pages.flat();
}
