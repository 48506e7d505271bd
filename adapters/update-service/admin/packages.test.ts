import { expect, onTestFinished, test } from "vitest";
import { byAda, FCOS } from "../../../core/operate/update-server/testing/questions.js";
import { refusingUnusable } from "../hosts/index.js";
import { type Service, sourceOf } from "../page-source.js";
import { mockPeer } from "../testing/mock-peer.js";
import { APP, checkIn, hashOf, publish, servedNew } from "../testing/served.js";
import { adminApi } from "./index.js";

/** A service that offers 2.0.0, whose payload another server has. */
async function published() {
  const peer = await mockPeer(200, "payload");
  const service = await servedNew("fixed", (port) => {
    const { verify } = sourceOf({ port, tasks: {} } as unknown as Service);
    return { api: adminApi(refusingUnusable(port, undefined), { ...(verify && { verify }) }) };
  });
  onTestFinished(service.close);
  const id = await publish(service, "2.0.0", {
    url: `${peer.url}/first/`,
    size: "7",
    hash: hashOf("sha1", "payload"),
    flatcar_action: { sha256: hashOf("sha256", "payload") },
    extra_files: [],
  });
  return { peer, service, path: `${APP}/packages/${id}` };
}

test.each([
  ["SHA-256", { flatcar_action: { sha256: hashOf("sha256", "other") } }],
  ["SHA-1", { hash: hashOf("sha1", "other") }],
  ["size", { size: "8" }],
  ["extra file", { extra_files: [{ name: "oem.gz", hash: hashOf("sha1", "oem") }] }],
])("an edit to a wrong %s takes a published release from the hosts", async (_, fields) => {
  const { service, path } = await published();
  expect(await service.edit(path, fields)).toMatchObject({
    approved: false,
    approval_problem: expect.stringContaining("No host could verify"),
  });
  expect(await checkIn(service, "a")).toContain("noupdate");
});

test("neither a host nor a monitor is sent to a URL that gives 404, until somebody approves it", async () => {
  const { peer, service, path } = await published();
  peer.status = 404;
  await service.edit(path, { url: `${peer.url}/second/` });
  for (const host of ["a", "{00000000-0000-0000-0000-000000000000}"])
    expect(await checkIn(service, host)).toContain("noupdate");
  await service.api(`POST ${path}/approve`);
  expect(await checkIn(service, "a")).toContain("/second/");
});

test("a release keeps its approval if its new URL has the same files", async () => {
  const { peer, service, path } = await published();
  await service.edit(path, { url: `${peer.url}/second/` });
  expect([peer.requests.length, await checkIn(service, "a")]).toEqual([
    1,
    expect.stringContaining("/second/"),
  ]);
});

test("an edit of the description downloads nothing, and keeps the approval", async () => {
  const { peer, service, path } = await published();
  expect(await service.edit(path, { description: "new" })).toMatchObject({ approved: true });
  expect(peer.requests).toEqual([]);
});

test("another commit of Fedora CoreOS takes the approval", async () => {
  const port = refusingUnusable((await published()).service.port, undefined);
  await port.ask(byAda(FCOS.release("2.0.0")));
  await port.ask(byAda(FCOS.release("2.0.0", { commit: "other" }, false)));
  expect(port.state.apps.get(FCOS.appId)?.releases.get("2.0.0")?.approvedBy).toBeNull();
});
