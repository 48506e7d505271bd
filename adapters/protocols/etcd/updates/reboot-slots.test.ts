import { expect, test } from "vitest";
import { RebootSlots } from "./reboot-slots.js";

test("a cluster without etcd gives out its reboot slot to one host at a time", async () => {
  const slots = new RebootSlots([], new Map([["default", 1]]));
  const send = async (path: string, id: string) => {
    const body = JSON.stringify({ client_params: { id, group: "default" } });
    return (await slots.ask({ path: `/v1/${path}`, protocol: "true", body })).status;
  };
  expect(await send("steady-state", "a")).toBe(200);
  expect(await send("pre-reboot", "a")).toBe(200);
  expect(await send("pre-reboot", "b")).toBe(500);
  expect(await send("steady-state", "a")).toBe(200);
  expect(await send("pre-reboot", "b")).toBe(200);
});
