import { expect, test } from "vitest";
import { HOUR } from "../../kernel/index.js";
import { byAda, FLATCAR } from "./testing/questions.js";
import { Service } from "./testing/service.js";

const wave = (hours: number, percent: number, ...machines: string[]) => ({
  at: hours * HOUR,
  share: percent * 10_000,
  ...(machines.length > 0 && { machines }),
});

test.each([
  ["Wave 2 begins after 1 h, but wave 1 only after 4 h", [wave(4, 10), wave(1, 100)]],
  ["Wave 3 is for 30 % of the hosts, but wave 1", [wave(0, 60), wave(1, 9, "a"), wave(2, 30)]],
  [undefined, [wave(0, 100, "a"), wave(0, 10), wave(1, 10), wave(2, 100)]],
])("new waves get the message: %s", (message, waves) => {
  const result = new Service().ask(byAda(FLATCAR.policy({ waves })));
  expect(result).toMatchObject(
    message === undefined ? { ok: true } : { message: expect.stringContaining(message) },
  );
});

test("a group whose stored waves are out of order can still be edited", () => {
  const service = new Service();
  const waves = [wave(4, 100), wave(0, 10)];
  const group = service.state.service.applications.get(FLATCAR.appId)?.groups.get(FLATCAR.group.id);
  Object.assign(group?.policy ?? {}, { waves });
  expect(service.ask(byAda(FLATCAR.policy({ waves, safeMode: true })))).toEqual({ ok: true });
});
