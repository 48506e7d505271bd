import { MINUTE } from "../../../../core/kernel/index.js";
import { errorIn, numberOf, textOf } from "../../../../core/view/index.js";
import type { Finding, Pass } from "../program.js";

/** Words by which a line says that its error is the reply of another process. */
const REPLY =
  /\b(?:rpc error|remote|upstream|forward(?:ed|ing)|repl(?:y|ied)|respon(?:se|ded)|(?:server|leader|peer) returned)/i;

/** An error that a host only passes on is not that host's: it came as a reply, and another host had the same error itself at that time. */
export const dropRelayedErrors: Pass = (findings) => {
  const errors = findings.facts
    .filter(
      ({ kind, data }) => kind === "host.disk-full" || (kind === "log.complaint" && data.error),
    )
    .map((fact) => {
      const message = textOf(fact.data, "message");
      const to = fact.at + numberOf(fact.data, "lasted");
      return { fact, to, error: errorIn(message), isReply: REPLY.test(message) };
    })
    .filter(({ error }) => error?.cause && !/link|certificate/.test(error.subject));
  const own = Map.groupBy(
    errors.filter(({ isReply }) => !isReply),
    ({ error }) => error,
  );
  const relayed = new Set<Finding>();
  for (const { fact, error } of errors.filter(({ isReply }) => isReply)) {
    const origins = own
      .get(error)
      ?.filter((one) => one.fact.at - MINUTE <= fact.at && fact.at <= one.to + MINUTE);
    if (origins?.length && origins.every((one) => one.fact.host !== fact.host)) relayed.add(fact);
  }
  return { ...findings, facts: findings.facts.filter((fact) => !relayed.has(fact)) };
};
