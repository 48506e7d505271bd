import type { Tested } from "../../sim/runs/index.js";

/** What `cluster()` has chosen for the user, and a check must therefore answer for. */
export interface Implied {
  /** A `publish` has implied the update. */
  readonly update: boolean;
  /** fleet has `SHORT_AGENT_TTL`, which the user has not asked for. */
  readonly agentTtl: boolean;
}

export const NOTHING_IMPLIED: Implied = { update: false, agentTtl: false };

/** Shorter than fleet's default, so that units move within a short run. */
export const SHORT_AGENT_TTL = "3s";

export const SHORT_TTL: string = `because cluster() sets agent_ttl to ${SHORT_AGENT_TTL}, where fleet's default is 30s`;
export const CHOOSE_TTL = 'Give cluster() your own value, as in fleet: { agent_ttl: "30s" }';

/** Warns of a pass that may be due to the short `agent_ttl`. It has no count, so that many single seeds print it once. */
export function agentTtlWarnings({ agentTtl }: Implied, { agentExpiries }: Tested): string[] {
  if (!agentTtl || agentExpiries === undefined) return [];
  return [
    `fleet stopped or moved units of hosts that were briefly out of reach, ${SHORT_TTL}. That can hide a bug, such as a lease that is kept for too long. ${CHOOSE_TTL}`,
  ];
}
