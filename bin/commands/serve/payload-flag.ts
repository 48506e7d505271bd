import { type Payload, Payloads, payloadFrom } from "../../../adapters/protocols/etcd/index.js";
import { Refusal } from "../../../adapters/serve/cluster/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";

/** Reads the files of `--payload VERSION=FILE`. @throws Refusal if a version or a file is unknown */
export async function readPayloads(
  { releases, update }: Scenario,
  given: readonly string[],
): Promise<Payloads> {
  const files = new Map<string, Payload>();
  const versions = releases.map(({ version }) => version);
  for (const text of given) {
    const fail = (problem: string): never => {
      throw new Refusal(`--payload ${text}: ${problem}`);
    };
    const [version = "", path = ""] = text.split(/=(.*)/s, 2);
    if (path === "") fail("expected VERSION=FILE");
    if (update === null) fail("this scenario has no update service");
    if (!versions.includes(version)) {
      fail(`unknown release ${JSON.stringify(version)}. Releases: ${versions.join(", ")}`);
    }
    const payload = await payloadFrom(path).catch((error: Error) => fail(error.message));
    if (payload.sizeBytes === 0) fail("the file is empty");
    files.set(version, payload);
  }
  return new Payloads(files);
}
