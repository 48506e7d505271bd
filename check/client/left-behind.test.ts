import { expect, test } from "vitest";
import { withLeftBehind } from "./left-behind.js";

const SCENARIO = { allowUntested: ["spare"], procfile: { dependencies: ["db"] } } as never;
const kept = (...servers: string[]) => ({ outcome: "kept", detail: "", servers }) as const;

test("a server that is silent after the faults fails the run, unless it is accepted or a dependency", () => {
  expect(withLeftBehind(kept("web", "spare"), SCENARIO)).toMatchObject({
    outcome: "left-behind",
    servers: ["web"],
  });
  expect(withLeftBehind(kept("spare", "db"), SCENARIO).outcome).toBe("kept");
});

test("a worker that never uses its database again fails the run, unless it is accepted", () => {
  const stopped = (host: string) => withLeftBehind(kept(), SCENARIO, [{ host, dependency: "db" }]);
  expect(stopped("worker").detail).toMatch(/^worker used db regularly before, and never again/);
  expect(stopped("spare").outcome).toBe("kept");
});

test("a lost write, or a limit of the client, is not replaced by a silent server", () => {
  const limited = { ...kept("web"), outcome: "unknown", limit: "a rate limit" } as const;
  const lost = { ...kept("web"), outcome: "lost", request: "", evidence: "" } as const;
  for (const audit of [limited, lost]) expect(withLeftBehind(audit, SCENARIO)).toBe(audit);
});
