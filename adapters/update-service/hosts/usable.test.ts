import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { byAda, FCOS } from "../../../core/operate/update-server/testing/questions.js";
import { adminApi } from "../admin/index.js";
import { PATIENT } from "../testing/mock-peer.js";
import { downloadsOf, newFolder } from "../testing/moving-in.js";
import { APP, checkIn, FLOORS, hashOf, packageOf, publish, servedNew } from "../testing/served.js";
import { refusingUnusable } from "./usable.js";
import { watchPayloads } from "./watch-payloads.js";

async function start() {
  const payloads = newFolder();
  writeFileSync(join(payloads.path, "update.gz"), "payload");
  writeFileSync(join(payloads.path, "page.gz"), "<html>");
  const service = await servedNew("fixed", (port) => ({
    api: adminApi(refusingUnusable(port, payloads)),
  }));
  onTestFinished(service.close);
  return { ...service, payloads };
}

const own = (files: Record<string, string>) => ({ ...downloadsOf(files), url: "/payloads/" });
const OWN = own({ "update.gz": btoa("payload") });

test.each([
  ["has no file payloads/2.0.0/update.gz", { ...OWN, url: "2.0.0" }],
  [
    "has no file payloads/oem-qemu.gz",
    own({ "update.gz": btoa("payload"), "oem-qemu.gz": btoa("oem") }),
  ],
  ["is a web page", { ...own({ "update.gz": btoa("<html>") }), filename: "page.gz" }],
  ["has 7 bytes instead of 8", { ...OWN, size: "8" }],
  ["has the SHA-256", own({ "update.gz": btoa("PAYLOAD") })],
  ["has the SHA-1", { ...OWN, hash: hashOf("sha1", "other") }],
  ["SHA-1 of update.gz is neither", { hash: hashOf("sha256", "2.0.0") }],
  ["SHA-256 of update.gz is neither", { flatcar_action: { sha256: "abc" } }],
  ["oem-qemu.gz has no hash", { extra_files: [{ name: "oem-qemu.gz" }] }],
  ["URL is that of the file", { url: "https://dl.test/update.gz" }],
  ["the # in its URL", { url: "https://dl.test/#/" }],
  ["drops the query", { url: "https://dl.test/?file=" }],
  ["may have 255 bytes", { filename: `update.gz?sig=${"a".repeat(240)}` }],
  ["without escaping it", { filename: "my update.gz" }],
])(
  "a release is not approved, published, made a floor or edited while offered if it %s",
  async (flaw, fields) => {
    const service = await start();
    await expect(publish(service, "2.0.0", fields)).rejects.toThrow(flaw);
    const [{ id }] = (await service.api(`GET ${APP}/packages`)).packages;
    await expect(service.api(`PUT ${FLOORS}/${id}`)).rejects.toThrow(flaw);
    const waiting = await service.api(`POST ${APP}/packages`, {
      ...packageOf("2.1.0", fields),
      approved: false,
    });
    await expect(service.api(`POST ${APP}/packages/${waiting.id}/approve`)).rejects.toThrow(flaw);
    const good = await publish(service, "3.0.0", OWN);
    await expect(
      service.api(`PUT ${APP}/packages/${good}`, packageOf("3.0.0", fields)),
    ).rejects.toThrow(flaw);
  },
);

test("a release is withheld while its file is missing, and a placeholder gets a warning", async () => {
  const service = await start();
  await publish(service, "2.0.0", OWN);
  const file = join(service.payloads.path, "update.gz");
  rmSync(file);
  const watch = watchPayloads(service.port, service.payloads);
  onTestFinished(watch.close);
  await expect
    .poll(() => watch.problem, PATIENT)
    .toMatch(/^2.0.0 is offered to no host.*update.gz/);
  expect(await checkIn(service, "a")).toContain("noupdate");
  writeFileSync(file, "payload");
  await expect.poll(() => watch.problem, PATIENT).toContain("will fail on real hosts");
  expect(await checkIn(service, "a")).toContain('version="2.0.0"');
  writeFileSync(file, "CrAU123");
  await expect.poll(() => watch.problem, PATIENT).toBeNull();
});

const DIGEST = `@sha256:${"0a".repeat(32)}`;

test.each([
  [`images.test/fedora/fedora-coreos${DIGEST}`, true],
  [`images.test:5000/os:stable${DIGEST}`, true],
  ["images.test/os:stable", false],
  [`https://images.test/os${DIGEST}`, false],
  [`images.test/os${DIGEST.slice(0, -1)}`, false],
])("the image %s can be published: %s", async (image, ok) => {
  const port = refusingUnusable((await start()).port, undefined);
  await port.ask(byAda(FCOS.release("2.0.0", { image })));
  expect(await port.ask(byAda(FCOS.publish("2.0.0")))).toMatchObject({ ok });
});

test("hashes are kept as entered, and sent in the encodings that hosts read", async () => {
  const service = await start();
  const fields = {
    hash: hashOf("sha1", "a", "hex"),
    flatcar_action: { sha256: hashOf("sha256", "a", "hex").toUpperCase() },
    extra_files: [
      {
        name: "oem.gz",
        size: "1",
        hash: hashOf("sha1", "b", "hex"),
        hash256: hashOf("sha256", "b"),
      },
    ],
  };
  const id = await publish(service, "2.0.0", fields);
  expect(await service.api(`GET ${APP}/packages/${id}`)).toMatchObject(fields);
  expect((await checkIn(service, "a")).match(/ \w*(hash|sha256)="[^"]*"/g)).toEqual([
    ` hash="${hashOf("sha1", "a")}"`,
    ` hash="${hashOf("sha1", "b")}"`,
    ` hash_sha256="${hashOf("sha256", "b", "hex")}"`,
    ` sha256="${hashOf("sha256", "a")}"`,
  ]);
});
