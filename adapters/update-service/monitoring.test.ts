import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { HOUR, MINUTE } from "../../core/kernel/index.js";
import { send } from "../protocols/web/testing/client.js";
import type { BackgroundTask } from "./background.js";
import { Unavailable } from "./port.js";
import { type MockPeer, mockPeer, PATIENT } from "./testing/mock-peer.js";
import { checkIn, haltRollout, type Served, servedNew } from "./testing/served.js";
import { notifyWebhook } from "./webhook.js";

let service: Served;
beforeEach(async () => {
  service = await servedNew();
});
afterEach(() => service.close());

const scrape = async (): Promise<string[]> =>
  (await send(service.url, "GET /metrics")).text.split("\n");

test("metrics show a halt, and a second scrape counts nothing twice", async () => {
  await haltRollout(service);
  await scrape();
  const group = 'application="Flatcar",group="stable"';
  expect(await scrape()).toEqual(
    expect.arrayContaining([
      `orrery_update_hosts{${group},version="1.0.0"} 3`,
      `orrery_update_rollout_status{${group},version="2.0.0",status="halted"} 1`,
      `orrery_update_rollout_hosts{${group},standing="failed"} 2`,
      "orrery_update_grants_total 3",
      "orrery_update_failures_total 2",
      "orrery_update_writable 1",
    ]),
  );
});

test("hosts cannot add series without a limit", async () => {
  for (let i = 0; i < 20; i++) await checkIn(service, `h${i}`, { version: `1.0.${i}` });
  service.port.advance(MINUTE);
  const series = (await scrape()).filter((line) => line.startsWith("orrery_update_hosts{"));
  expect(series).toHaveLength(9);
  expect(series.at(-1)).toContain('version="other"} 12');
});

function notify(url: string): BackgroundTask {
  const webhook = notifyWebhook(service.port, { url, pageUrl: "https://page.test/", retryMs: 5 });
  onTestFinished(webhook.close);
  return webhook;
}

const messagesOf = ({ requests }: MockPeer) => requests.map(({ body }) => JSON.parse(body));
const marked = () => expect.poll(() => service.port.state.notified, PATIENT).toBeGreaterThan(0);

test("the webhook gets a halt, and after a restart only the stall that it has missed", async () => {
  const peer = await mockPeer(204);
  const first = notify(peer.url);
  await haltRollout(service);
  await marked();
  first.close();
  await service.api("POST /api/rollouts/1/resume");
  service.port.advance(3 * HOUR);
  notify(peer.url);
  await expect.poll(() => peer.requests.length, PATIENT).toBeGreaterThan(1);
  expect(messagesOf(peer)).toMatchObject([
    {
      event: "rollout-halted",
      text: "Orrery: the rollout of 2.0.0 to stable has halted. https://page.test/#/rollout?id=1",
      rollout: { halt_reason: "failures" },
    },
    { event: "rollout-stalled", rollout: { stalled: true } },
  ]);
});

test.each([500, 307])(
  "after status %i the webhook is tried again, and its secrets stay out of the message",
  async (status) => {
    const peer = await mockPeer(status);
    await haltRollout(service);
    const webhook = notify(`${peer.url.replace("//", "//me:secret%21@")}/secret`);
    await expect.poll(() => webhook.problem, PATIENT).toContain(`found status ${status}`);
    expect(webhook.problem).not.toContain("secret");
    expect(service.port.state.notified).toBe(0);
    peer.status = 200;
    await marked();
    expect(webhook.problem).toBeNull();
    expect(peer.requests.at(-1)).toEqual({
      ...peer.requests[0],
      authorization: `Basic ${btoa("me:secret!")}`,
    });
  },
);

test("a full disk doesn't repeat a message", async () => {
  const peer = await mockPeer(200);
  await haltRollout(service);
  vi.spyOn(service.port, "ask").mockRejectedValueOnce(new Unavailable("The disk is full."));
  notify(peer.url);
  await marked();
  expect(peer.requests).toHaveLength(1);
});
