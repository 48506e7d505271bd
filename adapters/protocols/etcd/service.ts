import { status } from "@grpc/grpc-js";
import {
  bucketsOf,
  type ClientReply,
  type ResponseHeader,
  type V3Result,
} from "../../../core/models/etcd/index.js";
import { writeSnapshotFile } from "../../clients/etcd/index.js";
import type { CallName, Wire } from "../../clients/etcd-wire/index.js";
import {
  callAt,
  isCallResult,
  isWire,
  readRequest,
  readWatchRequest,
  WATCH_PATH,
  WireRefusal,
  watchResponseMessage,
  writeResult,
} from "../../clients/etcd-wire/index.js";
import type { MemberCallOptions, MemberPort } from "./port.js";
import { Recipes } from "./recipes.js";
import { CallFailure, cancelled, failureFrom, resultOf, unknownMethod } from "./status.js";
import {
  failureOf,
  type StreamHandle,
  StreamResponses,
  type StreamSink,
  serverStream,
} from "./stream.js";

/** Metadata and cancellation of a call. */
export interface CallContext {
  readonly options: MemberCallOptions;
  /** Aborted when the client cancels or its deadline expires. */
  readonly signal: AbortSignal;
}

/** Largest number of keep-alive requests that a client may send before it reads a response. */
const KEEP_ALIVES_MAX = 1_000;

/** etcd's default for --max-request-bytes. */
const REQUEST_MAX = 1.5 * 1024 * 1024;

/** Bytes that etcd adds to --max-request-bytes for the limit of a gRPC message. */
const GRPC_OVERHEAD = 512 * 1024;

/** Part size of a snapshot, as in etcd. */
const SNAPSHOT_PART = 32 << 10;

/**
 * The API of one member, shared by gRPC and the JSON gateway. Requests and responses are decoded protobuf messages.
 */
export class MemberService {
  constructor(readonly member: MemberPort) {}

  /** Throws a `CallFailure` for a request message that is larger than the member accepts, in bytes. */
  checkSize(size: number): void {
    const max = (this.member.state()?.config.requestBytesMax ?? REQUEST_MAX) + GRPC_OVERHEAD;
    if (size <= max) return;
    const text = `grpc: received message larger than max (${size} vs. ${max})`;
    throw new CallFailure(status.RESOURCE_EXHAUSTED, text);
  }

  /** Calls a unary method. Rejects with a `CallFailure`. */
  async call(path: string, message: Wire, context: CallContext): Promise<Wire> {
    const name = callAt(path);
    if (name !== null) return this.#ask(name, message, context);
    const recipes = new Recipes(this.member, context.options, context.signal);
    switch (path) {
      case "/v3lockpb.Lock/Lock":
        return recipes.lock(message);
      case "/v3lockpb.Lock/Unlock":
        return recipes.unlock(message);
      case "/v3electionpb.Election/Campaign":
        return recipes.campaign(message);
      case "/v3electionpb.Election/Proclaim":
        return recipes.proclaim(message);
      case "/v3electionpb.Election/Leader":
        return recipes.leader(message);
      case "/v3electionpb.Election/Resign":
        return recipes.resign(message);
      case "/grpc.health.v1.Health/Check":
        return health(message);
      default:
        throw unknownMethod(path);
    }
  }

  /** Opens a streaming method. */
  open(path: string, context: CallContext, sink: StreamSink): StreamHandle {
    const answers = new StreamResponses(sink);
    switch (path) {
      case WATCH_PATH:
        return this.#watch(context, answers);
      case "/etcdserverpb.Lease/LeaseKeepAlive":
        return this.#keepAlive(context, answers);
      case "/etcdserverpb.Maintenance/Snapshot":
        return serverStream(answers, () => this.#snapshot(context, answers));
      case "/v3electionpb.Election/Observe":
        return serverStream(answers, (message) =>
          new Recipes(this.member, context.options, context.signal).observe(message, (answer) =>
            answers.tell(answer),
          ),
        );
      case "/grpc.health.v1.Health/Watch":
        return serverStream(answers, async (message) => {
          await answers.tell(health(message));
          await new Promise((resolve) => answers.onEnd(() => resolve(null)));
        });
      default:
        return serverStream(answers, () => Promise.reject(unknownMethod(path)));
    }
  }

  #ask(name: CallName, message: Wire, { options, signal }: CallContext): Promise<Wire> {
    return new Promise((resolve, reject) => {
      if (this.member.state()?.config.profile.line !== "3.4" && hasUnknownSort(message)) {
        throw new CallFailure(status.INVALID_ARGUMENT, "etcdserver: invalid sort option");
      }
      const read = readOrRefuse(() => readRequest(name, message));
      // A member ID of 0 belongs to no member, but is still an ID.
      const isUnknown = "member" in read && read.member === "" && read.op !== "alarm";
      const request = isUnknown ? { ...read, member: "0".repeat(16) } : read;
      const call = this.member.ask(request, options, (reply) => {
        signal.removeEventListener("abort", abort);
        try {
          const { header, result } = resultOf(reply);
          resolve(this.#write(header, result));
        } catch (error) {
          reject(failureOf(error));
        }
      });
      const abort = (): void => {
        call.hangUp();
        reject(cancelled());
      };
      if (signal.aborted) abort();
      else signal.addEventListener("abort", abort, { once: true });
    });
  }

  /** Replaces client URLs in member lists: clients connect to them, so they must work outside the simulation. */
  #write(header: ResponseHeader, result: V3Result): Wire {
    if (!isCallResult(result)) throw new CallFailure(status.INTERNAL, `no answer: ${result.op}`);
    if (!("members" in result)) return writeResult(result.op, header, result);
    const here = <M extends { readonly clientUrls: readonly string[] }>(member: M): M => ({
      ...member,
      clientUrls: this.member.reachable(member.clientUrls),
    });
    return writeResult(result.op, header, {
      ...result,
      members: result.members.map(here),
      member: result.member === null ? null : here(result.member),
    });
  }

  #watch({ options }: CallContext, answers: StreamResponses): StreamHandle {
    const call = this.member.ask({ op: "watch-stream" }, options, (reply) => {
      try {
        const { header, result } = resultOf(reply);
        if (result.op !== "watch-response") return;
        if (!answers.send(watchResponseMessage(header, result))) call.flow(true);
      } catch (error) {
        answers.end(failureOf(error));
      }
    });
    answers.onEnd(() => call.hangUp());
    return {
      message: (message) => {
        const said = readWatchRequest(message);
        if (said !== null) call.say(said);
      },
      // The watches continue, as in etcd.
      halfClosed: () => {},
      drained: () => call.flow(false),
      gone: (why = cancelled()) => answers.end(why),
    };
  }

  /** Handles the requests one after the other, in the order of arrival. */
  #keepAlive(context: CallContext, answers: StreamResponses): StreamHandle {
    let turn = Promise.resolve();
    let waiting = 0;
    const one = async (message: Wire): Promise<void> => {
      if (answers.over) return;
      await answers.tell(await this.#ask("lease-keep-alive", message, context));
      waiting--;
    };
    return {
      message: (message) => {
        if (++waiting > KEEP_ALIVES_MAX) {
          const why = `the client has not read the responses to ${KEEP_ALIVES_MAX} keep-alives`;
          answers.end(new CallFailure(status.RESOURCE_EXHAUSTED, why));
          return;
        }
        turn = turn
          .then(() => one(message))
          .catch((error: unknown) => answers.end(failureOf(error)));
      },
      halfClosed: () => {
        turn = turn.then(() => answers.end(null));
      },
      drained: () => answers.drained(),
      gone: (why = cancelled()) => answers.end(why),
    };
  }

  async #snapshot({ options }: CallContext, answers: StreamResponses): Promise<void> {
    const reply = await new Promise<ClientReply>((resolve) => {
      const call = this.member.ask({ op: "snapshot" }, options, resolve);
      answers.onEnd(() => call.hangUp());
    });
    const { result } = resultOf(reply);
    if (result.op !== "snapshot") return;
    const profile = this.member.state()?.config.profile;
    if (profile === undefined) throw new CallFailure(status.UNAVAILABLE, "transport is closing");
    // Since 3.6 each part names the storage version.
    const { line } = profile;
    const version =
      line === "3.4" ? null : (this.member.state()?.run?.stores.clusterVersion ?? null);
    const file = writeSnapshotFile(bucketsOf(result.image, profile));
    for (let at = 0; at < file.length; at += SNAPSHOT_PART) {
      const blob = file.subarray(at, at + SNAPSHOT_PART);
      const remaining = file.length - at - blob.length;
      const part = { remaining_bytes: String(remaining), blob: Buffer.from(blob) };
      await answers.tell(version === null ? part : { ...part, version });
    }
  }
}

/** True if a range, or one within a transaction, has a sort order or target without a name. Since 3.5 that is an error. */
function hasUnknownSort(message: Wire): boolean {
  const { sort_order, sort_target, request_range, request_txn, success, failure } = message;
  if (typeof sort_order === "number" || typeof sort_target === "number") return true;
  const inner = [request_range, request_txn, success, failure].flat();
  return inner.some((one) => isWire(one) && hasUnknownSort(one));
}

function health(message: Wire): Wire {
  if ((message.service ?? "") === "") return { status: "SERVING" };
  throw new CallFailure(status.NOT_FOUND, "unknown service");
}

function readOrRefuse<Request>(read: () => Request): Request {
  try {
    return read();
  } catch (error) {
    throw error instanceof WireRefusal ? failureFrom(error.failure) : error;
  }
}
