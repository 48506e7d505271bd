import { expect, test } from "vitest";
import { auditOfFact, factOfAudit } from "./audit-fact.js";

test.each<[object, string]>([
  [
    { outcome: "discovered", requests: { write: "PUT /" }, lastNode: "a" },
    '{"outcome":"unfit","detail":"requests were found","servers":[],"found":{"write":"PUT /"},"lastNode":"a"}',
  ],
  [
    { outcome: "only-routes", server: { host: "web", port: 80 } },
    '{"outcome":"unfit","detail":"no write was found","servers":[],"routesAt":{"host":"web","port":80}}',
  ],
  [
    { outcome: "unfit", detail: "why", lacks: "login" },
    '{"outcome":"unfit","detail":"why","servers":[],"lacks":"login"}',
  ],
  [
    { outcome: "ready", serving: ["web"] },
    '{"outcome":"ready","detail":"","servers":[],"serving":["web"]}',
  ],
  [
    { outcome: "no-verdict", limit: "why", trials: {} },
    '{"outcome":"unknown","detail":"why","limit":"why","servers":[],"trials":{}}',
  ],
  [
    { outcome: "unknown", detail: "why", limit: "why", servers: [] },
    '{"outcome":"unknown","detail":"why","limit":"why","servers":[]}',
  ],
  [
    { cause: "no volume", outcome: "lost", detail: "why", servers: ["web"] },
    '{"cause":"no volume","outcome":"lost","detail":"why","servers":["web"]}',
  ],
])("the result %j is logged as releases log it, and is read back", (audit, logged) => {
  expect(JSON.stringify(factOfAudit(Object(audit)))).toBe(logged);
  expect(auditOfFact(JSON.parse(logged))).toMatchObject(audit);
});
