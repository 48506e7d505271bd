import { expect, onTestFinished, test } from "vitest";
import { HOUR } from "../../core/kernel/index.js";
import { runCrowd } from "../../core/operate/update-server/testing/fleet/crowd.js";
import { judge } from "../../core/operate/update-server/testing/fleet/promises.js";
import { send } from "../protocols/web/testing/client.js";
import { mockPeer, PATIENT } from "./testing/mock-peer.js";
import { APP, servedNew } from "./testing/served.js";
import { notifyWebhook } from "./webhook.js";

test("the page's texts, /api, /metrics and the webhook show the losses of both sides", async () => {
  const kills = { share: 0.3, after: 30, platform: "vmware" };
  const { state, rollout } = runCrowd({ seed: 1, hosts: 200, publishedAt: 600, kills });
  const service = await servedNew();
  onTestFinished(service.close);
  service.port.advance(state.tickedAt);
  Object.assign(service.port.state, state);
  const { hosts = 0, lost = 0 } = rollout.comparison?.updated ?? {};
  const evidence = `${lost} of ${hosts} updated hosts fell silent, all on vmware; of the others, 0 of ${200 - hosts}`;
  const text = expect.stringContaining(evidence);
  const counts = { updated: { hosts, silent: lost }, by_platform: [{ platform: "vmware" }] };
  expect(await service.api(`GET ${APP}/releases/2.0.0`)).toMatchObject({
    text,
    failures: { silent: lost },
    rollouts: [{ text, comparison: { text: evidence, ...counts } }],
  });
  expect((await send(service.url, "GET /metrics")).text).toContain(
    `orrery_update_compared_silent{application="Flatcar",version="2.0.0",side="updated"} ${lost}\n`,
  );
  const peer = await mockPeer(204);
  onTestFinished(notifyWebhook(service.port, { url: peer.url, pageUrl: service.url }).close);
  await expect.poll(() => peer.requests.length, PATIENT).toBe(1);
  expect(JSON.parse(peer.requests[0]?.body ?? "")).toMatchObject({ text });
});

test("the webhook gets one message when the halt of two groups ends by itself", async () => {
  const group = { arch: "amd64", hosts: 3, policy: {} } as const;
  const { state } = judge({
    seed: 1,
    client: "update_engine",
    groups: [group, group],
    defect: null,
    lost: 0,
    replaced: 0,
    restarted: 0,
    incidents: [[6 * HOUR, "network-outage"]],
  }).world;
  const service = await servedNew();
  onTestFinished(service.close);
  service.port.advance(state.tickedAt);
  const resumes = state.activity.filter(({ kind }) => kind === "rollout-resumed");
  expect(resumes).toHaveLength(2);
  // Messages arrive in order, so a later one shows that the second resume was skipped.
  const id = state.activity.length + 1;
  state.activity.push({ id, at: state.tickedAt, kind: "rollout-stalled", author: null, text: "" });
  Object.assign(service.port.state, state);
  const peer = await mockPeer(204);
  onTestFinished(notifyWebhook(service.port, { url: peer.url, pageUrl: service.url }).close);
  await expect.poll(() => service.port.state.notified, PATIENT).toBe(id);
  const messages = peer.requests.map(({ body }) => JSON.parse(body));
  expect(messages.filter(({ event }) => event === "rollout-resumed")).toMatchObject([
    { text: expect.stringContaining("all silent hosts are back, 6 of them without a reboot") },
  ]);
});
