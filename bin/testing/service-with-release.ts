import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import {
  type StartedService,
  startUpdateService,
} from "../../adapters/update-service/testing/process.js";
import { publish, type Script, scriptFor } from "../../adapters/update-service/testing/served.js";
import { PROGRAM } from "./program.js";

/** Runs `orrery update-service` in a new folder until the test ends. */
export async function serviceForTest(
  data: string,
  ...flags: readonly string[]
): Promise<StartedService & Script> {
  const service = await startUpdateService(PROGRAM, data, ...flags);
  onTestFinished(async () => void (await service.stop()));
  return { ...service, ...scriptFor(service.url, service.token) };
}

/** Also publishes Flatcar 1010.0.0, with a payload and an extra file that the service hashes and serves. */
export async function serviceWithRelease(data: string): Promise<StartedService & Script> {
  const service = await serviceForTest(data);
  for (const name of ["update.gz", "oem-qemu.gz"])
    writeFileSync(join(data, "payloads", name), randomBytes(200_000));
  const { url, sizeBytes, sha1, sha256, extraFiles } = await service.api(
    "GET /ui/payloads?path=update.gz",
  );
  const [extra] = extraFiles;
  await publish(service, "1010.0.0", {
    url,
    size: String(sizeBytes),
    hash: sha1,
    flatcar_action: { sha256 },
    extra_files: [
      { name: extra.name, size: String(extra.sizeBytes), hash: extra.sha1, hash256: extra.sha256 },
    ],
  });
  return service;
}
