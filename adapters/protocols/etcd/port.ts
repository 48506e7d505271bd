import type { Micros } from "../../../core/kernel/index.js";
import type {
  ClientReply,
  ClientRequest,
  EtcdState,
  WatchMessage,
} from "../../../core/models/etcd/index.js";

/** The release line whose behaviour a member has. */
export type EtcdLine = EtcdState["config"]["profile"]["line"];

/** A client's call to a member. */
export interface MemberCall {
  /** Sends a further message on a watch stream. */
  say(message: WatchMessage): void;
  /** Reports that the client has stopped reading (true) or reads again (false). */
  flow(blocked: boolean): void;
  /** Cancels the call. No more replies follow. */
  hangUp(): void;
}

/** Metadata of a call. */
export interface MemberCallOptions {
  /** Authentication token. */
  readonly token?: string;
  /** Fail the call if the member has no leader (metadata `hasleader`). */
  readonly requireLeader?: boolean;
  /** Address of the client's connection and the program, such as `127.0.0.1:40112 grpc-go/1.26.0`. */
  readonly client?: string;
}

/**
 * An etcd member as its clients see it. `MemberServer` serves one on a port; `orrery serve` implements it with a
 * simulated member.
 */
export interface MemberPort {
  /** The member's state, read-only; null if the member is not running. */
  state(): EtcdState | null;
  /** Sends a request. `onReply` is called for each reply, never before `ask` has returned. */
  ask(
    request: ClientRequest,
    options: MemberCallOptions,
    onReply: (reply: ClientReply) => void,
  ): MemberCall;
  /** Translates client URLs of a member to URLs that work outside the simulation. */
  reachable(clientUrls: readonly string[]): readonly string[];
  /** Calls `task` every `span` µs of the member's time until `stop`. */
  every(span: Micros, task: () => void): { stop(): void };
}
