import type { RaftId } from "../../raft/index.js";

/**
 * Where the reply to a request goes: to a client of this member, or to another member that forwarded the
 * request.
 */
export interface Caller {
  /** Id of the request, unique to the client's process or to the other member. */
  readonly id: number;
  /** The client's name; "" for a member. */
  readonly client: string;
  /** Raft id of the member; 0 for a client. */
  readonly peer: RaftId;
  /** Whether the request fails while the member has no leader. */
  readonly requireLeader?: boolean;
  /** Token of the client's login; "" without one, and for a member. */
  readonly token: string;
}
