/**
 * One outage that moves from server to server. A majority stays at work, but it is another one after each move. The bugs of
 * consensus need that: several leaders in a row, each of which does only a little work.
 *
 * `events.ts` follows the servers, `moves.ts` draws what to wait for and what to do then, and `outage.ts` makes the faults.
 */
export { movingOutage } from "./fault.js";
