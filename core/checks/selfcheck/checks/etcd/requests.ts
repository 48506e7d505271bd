import type { LogData } from "../../../../models/etcd/index.js";
import type { Entry, RaftId } from "../../../../models/raft/index.js";

/** Requests that are remembered at once. A number that returns later can't meet a request that still waits. */
const REMEMBERED = 50_000;

/** The requests of a member, sorted by number. Nearly all arrive in this order. */
interface Requests {
  readonly numbers: number[];
  readonly requests: LogData[];
}

/**
 * Finds two requests of a member with the same number. etcd's numbers contain the time at which the process started
 * (pkg/idutil), because the result of an entry goes to the request with its number, also after a restart.
 */
export class RequestNumbers {
  readonly #requests = new Map<RaftId, Requests>();
  #size = 0;

  /** Adds the next committed entry. Returns what is wrong, or null. */
  add(entry: Entry<LogData>): string | null {
    const request = entry.type === "EntryNormal" ? entry.data : (entry.data?.context ?? null);
    // The first entries of a cluster come from no request.
    if (request === null || request.origin.member === 0) return null;
    const { member, request: number } = request.origin;
    if (this.#size >= REMEMBERED) {
      this.#requests.clear();
      this.#size = 0;
    }
    let ofMember = this.#requests.get(member);
    if (ofMember === undefined) {
      ofMember = { numbers: [], requests: [] };
      this.#requests.set(member, ofMember);
    }
    const { numbers, requests } = ofMember;
    let at = numbers.length;
    while (at > 0 && (numbers[at - 1] as number) >= number) at--;
    const isLast = at === numbers.length;
    const other = !isLast && numbers[at] === number ? requests[at] : undefined;
    // The network may deliver a forwarded proposal twice.
    if (other === request) return null;
    if (other !== undefined) {
      const name = `number ${number} of member ${member.toString(16)}`;
      return `${name} is that of a ${other.kind} request, and of a later ${request.kind} request`;
    }
    if (isLast) {
      numbers.push(number);
      requests.push(request);
    } else {
      numbers.splice(at, 0, number);
      requests.splice(at, 0, request);
    }
    this.#size++;
    return null;
  }

  /** Forgets a member whose disk was lost: Orrery's members number their requests by what is on it. */
  forget(member: RaftId): void {
    this.#requests.delete(member);
  }
}
