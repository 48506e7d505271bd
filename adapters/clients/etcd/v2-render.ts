import { type Micros, parseJson } from "../../../core/kernel/index.js";
import type { EtcdReply, V2Action, V2Node, V2Request } from "../../../core/models/etcd/index.js";
import { isFields } from "../../../core/view/index.js";

/** A v2 request in HTTP: method, path with query, and the form in the body ("": no body). */
export interface V2Http {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly path: string;
  readonly form: string;
}

/** Converts a request of the v2 keys API to HTTP. */
export function v2Http(request: V2Request): V2Http {
  const query = new URLSearchParams();
  const form = new URLSearchParams();
  const flag = (name: string, value: boolean | number | string | undefined): void => {
    if (value !== undefined) query.set(name, String(value));
  };
  switch (request.op) {
    case "get":
      flag("recursive", request.recursive);
      flag("sorted", request.sorted);
      flag("quorum", request.quorum);
      break;
    case "watch":
      query.set("wait", "true");
      flag("recursive", request.recursive);
      flag("waitIndex", request.waitIndex);
      break;
    case "put":
      flag("dir", request.dir);
      flag("prevExist", request.prevExist);
      flag("prevValue", request.prevValue);
      flag("prevIndex", request.prevIndex);
      flag("refresh", request.refresh);
      if (request.value !== undefined) form.set("value", request.value);
      if (request.ttl !== undefined) form.set("ttl", String(request.ttl));
      break;
    case "post":
      form.set("value", request.value);
      if (request.ttl !== undefined) form.set("ttl", String(request.ttl));
      break;
    case "delete":
      flag("recursive", request.recursive);
      flag("dir", request.dir);
      flag("prevValue", request.prevValue);
      flag("prevIndex", request.prevIndex);
      break;
  }
  const key = request.key.split("/").map(encodeURIComponent).join("/");
  const search = query.toString();
  const path = `/v2/keys${key.startsWith("/") ? "" : "/"}${key}${search === "" ? "" : `?${search}`}`;
  return { method: METHOD[request.op], path, form: form.toString() };
}

const METHOD = { get: "GET", watch: "GET", put: "PUT", post: "POST", delete: "DELETE" } as const;

const ACTIONS: readonly V2Action[] = [
  "get",
  "set",
  "create",
  "update",
  "delete",
  "compareAndSwap",
  "compareAndDelete",
  "expire",
];

/**
 * Reads a response of the v2 keys API. A body that is not etcd's JSON (a proxy's page, `404 page not found`
 * of a member without `--enable-v2`, a truncated body) becomes an error with code 0 and the first 200
 * characters. An empty body counts as a closed connection: a stopping member ends its watches that way.
 *
 * @param etcdIndex - the header X-Etcd-Index, null if missing
 */
export function readV2(status: number, etcdIndex: string | null, body: string): EtcdReply {
  const json = parseJson(body);
  if (isFields(json) && (status === 200 || status === 201)) {
    const node = readNode(json.node);
    const action = ACTIONS.find((known) => known === json.action);
    if (node !== null && action !== undefined) {
      const prevNode = readNode(json.prevNode);
      return {
        ok: true,
        status,
        action,
        node,
        ...(prevNode === null ? {} : { prevNode }),
        etcdIndex: Number(etcdIndex ?? 0),
      };
    }
  }
  if (isFields(json) && typeof json.errorCode === "number") {
    const { errorCode, message, cause, index } = json;
    return {
      ok: false,
      status,
      errorCode,
      message: typeof message === "string" ? message : "",
      cause: typeof cause === "string" ? cause : "",
      index: typeof index === "number" ? index : 0,
    };
  }
  if (body.trim() === "") return { ok: false, unreachable: "closed" };
  const message = body.trim().slice(0, 200);
  return { ok: false, status, errorCode: 0, message, cause: "", index: 0 };
}

function readNode(json: unknown): V2Node | null {
  if (!isFields(json)) return null;
  const { key, value, dir, nodes, expiration, ttl, modifiedIndex, createdIndex } = json;
  return {
    // etcd's responses omit the key of the root.
    key: typeof key === "string" ? key : "/",
    ...(typeof value === "string" ? { value } : {}),
    ...(dir === true ? { dir } : {}),
    ...(Array.isArray(nodes) ? { nodes: nodes.map(readNode).filter((node) => node !== null) } : {}),
    ...(typeof expiration === "string" ? { expiration: microsOf(expiration) } : {}),
    ...(typeof ttl === "number" ? { ttl } : {}),
    modifiedIndex: typeof modifiedIndex === "number" ? modifiedIndex : 0,
    createdIndex: typeof createdIndex === "number" ? createdIndex : 0,
  };
}

/** Converts an RFC 3339 time with up to nine fractional digits to µs since 1970. */
function microsOf(time: string): Micros {
  const [, seconds = "", fraction = "", zone = ""] =
    /^([^.Z]+)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)$/.exec(time) ?? [];
  const whole = Date.parse(seconds + zone);
  if (Number.isNaN(whole)) return 0;
  return whole * 1_000 + Number(fraction.padEnd(6, "0").slice(0, 6));
}
