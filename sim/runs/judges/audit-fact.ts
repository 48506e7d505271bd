/**
 * Converts between a result of the client and the data of the fact `program.audited`. Stored logs fix the form of that data,
 * and the order of its keys: it always has `detail` and `servers`, and it has no outcomes of their own for a discovery
 * or for trials without a verdict.
 */
import { fieldsOf } from "../../../core/view/index.js";
import type { AuditResult } from "./audit-result.js";

type Fields = Readonly<Record<string, unknown>>;

export function factOfAudit(audit: AuditResult): Fields {
  switch (audit.outcome) {
    case "discovered": {
      const { outcome: _, requests: found, ...rest } = audit;
      return { outcome: "unfit", detail: "requests were found", servers: [], found, ...rest };
    }
    case "only-routes": {
      const { outcome: _, server: routesAt, ...rest } = audit;
      return { outcome: "unfit", detail: "no write was found", servers: [], routesAt, ...rest };
    }
    case "no-verdict": {
      const { outcome: _, limit, ...rest } = audit;
      return { outcome: "unknown", detail: limit, limit, servers: [], ...rest };
    }
    case "ready": {
      const { outcome, ...rest } = audit;
      return { outcome, detail: "", servers: [], ...rest };
    }
    case "unfit":
    case "unready":
    case "served":
    case "unserved":
    case "right":
    case "wrong": {
      const { outcome, detail, ...rest } = audit;
      return { outcome, detail, servers: [], ...rest };
    }
    case "kept":
    case "unknown":
    case "lost":
    case "unavailable":
    case "left-behind":
    case "stale":
      return { ...audit };
  }
}

/** Only the client records this kind of fact, so its data is not validated. The result keeps the fact's `detail` and `servers`. */
export function auditOfFact(data: unknown): AuditResult {
  const { found, routesAt, ...fields } = fieldsOf(data);
  let audit: Fields = fields;
  if (found !== undefined) audit = { ...fields, outcome: "discovered", requests: found };
  else if (routesAt !== undefined) audit = { ...fields, outcome: "only-routes", server: routesAt };
  else if (fields.outcome === "unknown" && fields.trials !== undefined)
    audit = { ...fields, outcome: "no-verdict" };
  return audit as unknown as AuditResult;
}
