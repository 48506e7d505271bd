/** With samples.test.ts, each job of the README runs once from end to end, also in the quick level. */
import { expect, test } from "vitest";
import { checkIn } from "../../adapters/update-service/testing/served.js";
import { scratch } from "../testing/program.js";
import { orrery } from "../testing/reused.js";
import { serviceWithRelease } from "../testing/service-with-release.js";

const { at } = scratch();
const run = (line: string) => orrery(...line.split(" "));

test("check finds the mistake of a program", async () => {
  const { code, out } = await run(
    "check --program sample:program --properties sample:properties --no-shrink --workers 1",
  );
  expect(out).toMatch(
    /"no order is booked twice" was false.*gave up POST.*sent \S+ s earlier.*reproduce:.* --program sample:program /s,
  );
  expect(code).toBe(1);
});

test("a plan keeps the quorum only with a policy", async () => {
  const plan = "plan rollout sample:hosts --to 2.0.0 --start 2027-01-11T09:00Z --require quorum";
  expect(await run(plan)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/loses its quorum/),
  });
  expect(await run(`${plan} --policy sample:policy`)).toMatchObject({ code: 0 });
});

test("a rollout updates all hosts", async () => {
  const rollout = "rollout --hosts sample:hosts --to 2.0.0 --policy sample:policy --apply -o";
  const { code, out } = await orrery(...rollout.split(" "), at("rollout.orlog"));
  expect(out).toContain("Done. 5 of 5 hosts are done.");
  expect(code).toBe(0);
});

test("the update service gives a release to one host first", async () => {
  const service = await serviceWithRelease(at("updates"));
  expect(await checkIn(service, "canary")).toContain("1010.0.0");
  expect(await checkIn(service, "second")).not.toContain("1010.0.0");
});
