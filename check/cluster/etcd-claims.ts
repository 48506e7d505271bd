import {
  callAt,
  intAt,
  readRequest,
  readResponse,
  readWatchRequest,
  readWatchResponse,
  type Wire,
} from "../../adapters/clients/etcd-wire/index.js";
import {
  type ClientCall,
  type ClientHistory,
  type ClientWatch,
  definite,
} from "../../core/clients/workload/index.js";
import { type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf, type Said, textOf } from "../../core/view/index.js";
import { inOrder, mistake } from "./ready-made.js";

/** The calls that the model of the store knows. */
const CALLS = [
  "Range",
  "Put",
  "DeleteRange",
  "Txn",
  "Compact",
  "LeaseGrant",
  "LeaseRevoke",
  "LeaseKeepAlive",
  "Watch",
];

/** Fields of requests that it doesn't know. To ignore one would blame the server for obeying it. */
const UNKNOWN_FIELD =
  /"(sort_\w+|(?:keys|count)_only|(?:min|max)_\w+_revision|ignore_\w+|request_txn|serializable)":(?!false|0|"0"|"NONE"|"KEY")/;

const BYTES = ["key", "value", "range_end"];

/** A call or a watch, with its request and its latest response. */
type Claimed<T> = T & { readonly claims: Said[] };

const timeOf = ({ seconds }: Said): Micros => Math.round(seconds * SECOND);
const idOf = ({ who, value }: Said): string => `${who} ${fieldsOf(value).id}`;
const messageText = ({ value }: Said): string => JSON.stringify(fieldsOf(fieldsOf(value).message));

function messageOf(claim: Said): Wire {
  return JSON.parse(messageText(claim), (name, value) =>
    BYTES.includes(name) ? Buffer.from(String(value)) : value,
  );
}

function valuesPut(request: ClientCall["request"]): string[] {
  if (request.op === "kv-put") return [request.value];
  return request.op === "kv-txn" ? [...request.success, ...request.failure].flatMap(valuesPut) : [];
}

/** The history that the claims of a run tell. */
export class EtcdClaims implements ClientHistory {
  readonly calls: Claimed<ClientCall>[] = [];
  readonly watches: Claimed<ClientWatch>[] = [];
  readonly #open = new Map<string, Claimed<ClientCall | ClientWatch>>();
  readonly #values = new Set<string>();
  #read = { requests: 0, responses: 0 };

  constructor(private readonly requestWord: string) {}

  /** Takes all claims so far. Returns whether a response is new. @throws PropertyMistake */
  add(requests: readonly Said[], responses: readonly Said[]): boolean {
    const read = this.#read;
    this.#read = { requests: requests.length, responses: responses.length };
    for (const claim of inOrder(requests.slice(read.requests), responses.slice(read.responses))) {
      if (claim.what === this.requestWord) this.#open.set(idOf(claim), this.#begin(claim));
      else this.#answer(claim);
    }
    return responses.length > read.responses;
  }

  #begin(claim: Said): Claimed<ClientCall | ClientWatch> {
    const fields = fieldsOf(claim.value);
    const [name, member] = [textOf(fields, "call"), textOf(fields, "member")];
    if (!CALLS.includes(name)) throw mistake(claim, `a call among ${CALLS.join(", ")}`);
    const unknown = UNKNOWN_FIELD.exec(messageText(claim))?.[1];
    if (unknown !== undefined) throw mistake(claim, `no ${unknown}, which cannot be checked`);
    const op = callAt(`/etcdserverpb.KV/${name}`) ?? callAt(`/etcdserverpb.Lease/${name}`);
    if (op === null) {
      const request = readWatchRequest(messageOf(claim));
      if (request?.type !== "create") throw mistake(claim, "a create_request");
      const client = `watch ${fields.id} of ${claim.who}${member && ` at ${member}`}`;
      const watch = { client, member, request, opened: timeOf(claim), told: [], claims: [claim] };
      this.watches.push(watch);
      return watch;
    }
    const request = readRequest(op, messageOf(claim)) as ClientCall["request"];
    for (const value of new Set(valuesPut(request))) {
      if (this.#values.has(value)) throw mistake(claim, "a value that no other request puts");
      this.#values.add(value);
    }
    const open = { invoked: timeOf(claim), returned: null, response: null, sent: true };
    const call = { client: String(claim.seq), member, request, ...open, claims: [claim] };
    this.calls.push(call);
    return call;
  }

  #answer(claim: Said): void {
    const open = this.#open.get(idOf(claim));
    if (open === undefined)
      throw mistake(claim, `say("${this.requestWord}") before it, with the same id`);
    const [error, message] = [textOf(fieldsOf(claim.value), "error"), messageOf(claim)];
    if (error === "" && message.header === undefined)
      throw mistake(claim, "an error, or a message with a header");
    if ("told" in open) {
      if (error !== "") return;
      const revision = intAt(fieldsOf(message.header), "revision");
      open.told.push({ at: timeOf(claim), told: { ...readWatchResponse(message), revision } });
    } else {
      const outcome = definite(
        error === ""
          ? readResponse(open.request.op, message)
          : { ok: false, code: "Unknown", message: error },
      );
      if (!("response" in outcome)) return;
      open.returned = timeOf(claim);
      open.response = outcome.response;
    }
    open.claims[1] = claim;
  }
}
