import { describe, expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { withRulesAndDate } from "../../scenario/index.js";
import { runLives } from "./testing/run.js";

const { file } = scratch();
const DOWN = { kind: "kill-process", host: "db", unit: "server.service", at: "1s", for: "30s" };
const DIAL = "exec 3<>/dev/tcp/db/5432 || exit 3";

/** How many of the starts of `web` are executed while `db` is down. Each prints its own random number. */
async function executed(script: string, { faults = [DOWN], before = "" } = {}) {
  file("web.sh", `echo "error $SRANDOM"; ${script}`);
  const procfile = file("Procfile", `db: sleep 999\nweb: sleep 3 && ${before}bash web.sh`);
  const { scenario } = cluster({ faults: { plan: faults } }).procfile(procfile);
  const { lives } = await runLives(withRulesAndDate(scenario), 1, 7);
  return new Set(lives.flatMap(({ printed }) => printed.match(/error \d+/) ?? [])).size;
}

describe.skipIf(whyNot("cc"))("a server that exits while its database is down", () => {
  test.each([
    ["changes no file", DIAL, {}],
    ["leaves a new folder that it never looks at again", `mkdir /tmp/x$SRANDOM; ${DIAL}`, {}],
    ["has a step before it that succeeds", DIAL, { before: "true && " }],
  ])("is executed twice if it %s", async (_, script, options) => {
    expect(await executed(script, options)).toBe(2);
  });

  test.each([
    ["counts its starts in a file", `echo >>count; ${DIAL}`, {}],
    ["counts its starts in a folder", `mkdir -p d; : >d/$SRANDOM; ls d; ${DIAL}`, {}],
    ["removes a file at each start", `rm "$(ls token-* | head -1)"; ${DIAL}`, {}],
    ["dials a host that no fault has struck", "exec 3<>/dev/tcp/127.0.0.1/1 || exit 3", {}],
  ])("is executed each time if it %s", async (_, script, options) => {
    for (let i = 0; i < 20; i++) file(`token-${i}`, "");
    expect(await executed(script, options)).toBeGreaterThan(4);
  });
});
