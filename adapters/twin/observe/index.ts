/**
 * Follows the keys of a running etcd. The machine `observer` of `core/operate/observe` decides what to ask; the
 * performers here send it to etcd, over the v3 or the v2 API, and return the replies as stimuli.
 *
 *     const performer = new ObservePerformer(new EtcdV3Client({ endpoints }), 4_096);
 *     performer.perform({ kind: "range", id: 1, prefix: "", after: null, revision: 0, limit: 500 }, (reply) => {
 *       console.log(reply.kind); // "range-page", or "failed"
 *     });
 *
 * `orrery observe` connects both in a `LiveWorld`, which also writes the log.
 */

export {
  type Api,
  apisOf,
  follow,
  isIdle,
  OBSERVE_PROGRAM,
  type Source,
  sourcesOf,
  stateOf,
} from "./follow.js";
export { pollHosts } from "./poll.js";
export { Secrets } from "./secrets.js";
