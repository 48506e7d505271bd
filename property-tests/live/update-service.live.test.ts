import { expect, onTestFinished, test } from "vitest";
import { send, serveForTest } from "../../adapters/protocols/web/testing/client.js";
import { hostRoutes } from "../../adapters/update-service/index.js";
import { memoryPort } from "../../adapters/update-service/testing/memory-port.js";
import { byAda, fleetLock } from "../../core/operate/update-server/testing/questions.js";
import { EtcdServer } from "./etcd-server.js";
import { whyNot } from "./needs.js";

test.skipIf(whyNot("etcd") !== null)(
  "FleetLock grants a reboot only while a real etcd can spare a member",
  async () => {
    const members = await EtcdServer.cluster(["a", "b", "c"]);
    for (const member of members) onTestFinished(() => member.remove());
    const port = memoryPort({ profile: "fixed", epoch: 0 });
    const server = await serveForTest({ before: hostRoutes(port) });
    onTestFinished(server.close);
    // A member that is listed twice must count once.
    const etcd = [...members, ...members].map(({ url }) => url);
    await port.ask(
      byAda({ kind: "put-reboot-group", group: { name: "default", slots: 3, gates: [], etcd } }),
    );
    const ask = async (...words: Parameters<typeof fleetLock>) => {
      const { path, body } = fleetLock(...words).request;
      const { status, json } = await send(server.url, `POST ${path}`, {
        body,
        headers: { "fleet-lock-protocol": "true" },
      });
      return json?.value ?? status;
    };
    const granted = (host: string) =>
      expect.poll(() => ask("pre-reboot", host), { timeout: 60_000 }).toBe(200);

    await granted("a");
    expect(await ask("pre-reboot", "b")).toContain("etcd needs 2 of 3 members");
    await members[0]?.kill();
    expect(await ask("steady-state", "a")).toBe(200);
    expect(await ask("pre-reboot", "b")).toContain("etcd needs 2 of 3 members");
    await members[0]?.start();
    await granted("b");
  },
);
