import { secretsOf } from "./files.js";
import { keepRequests } from "./given.js";
import { concealRequest, mapRequests } from "./requests.js";

/** Puts references in place of the known secrets in the requests of a workload, and keeps their other secrets. */
export const concealRequests = <Requests extends object>(
  workload: Requests,
  known: Parameters<typeof secretsOf>[0],
): Requests =>
  keepRequests(mapRequests(workload, (text) => concealRequest(text, secretsOf(known))));
