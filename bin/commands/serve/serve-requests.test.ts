import { connect } from "node:net";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { reservePorts } from "../../../adapters/protocols/etcd/index.js";
import { ServedCluster, withoutEnd } from "../../../adapters/serve/cluster/cluster.js";
import { runs } from "../../../core/kernel/testing/sample.js";
import { NO_FAULTS, parseScenario } from "../../../sim/index.js";

/** Requests to generate. CI runs a sample; `ORRERY_REQUESTS=100000` is the full test. */
const REQUESTS = Number(process.env.ORRERY_REQUESTS ?? runs(1_000));

/** Connections at a time. */
const CLIENTS = 32;

const TOKEN = "3e86b59982e49066c5d813af1c2e2579";

/** A host whose member, fleet API, discovery service and update service are all served. */
const SCENARIO = `orrery: 1
name: requests
duration: 5m
etcd: { version: "VERSION" }
discovery: { url: "https://discovery.etcd.io/${TOKEN}", size: 1 }
releases: [{ version: 1000.0.0, size: 1MB }]
update: { group: stable, channel: stable, version: 1000.0.0 }
hosts:
  - name: a
    address: 10.0.0.11
    os: { version: 1000.0.0 }
    boot: 1s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          discovery: https://discovery.etcd.io/${TOKEN}
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }
`;

/** Any bytes but those that end a request line, and parts of real targets. */
const piece = fc.oneof(
  fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes).toString("latin1")),
  fc.constantFrom(
    "/",
    "//",
    ".",
    "..",
    "%",
    "%2f",
    "%00",
    "?",
    "&",
    ";",
    "=",
    "#",
    "*",
    ":",
    "@",
    "http://",
    "/v2/keys",
    "/v2/members",
    "/v2/stats/self",
    "/v2/auth/users",
    "/v3/kv/range",
    "/v3/kv/put",
    "/v3beta/kv/txn",
    "/health",
    "/version",
    "/metrics",
    "/livez",
    "/readyz",
    "/new",
    "/_config/size",
    `/${TOKEN}`,
    "/fleet/v1/units",
    "/fleet/v1/machines",
    "/orrery/v1/machines",
    "size",
    "quorum=true",
    "/v1/update",
    "/v1/graph",
    "basearch=x86_64",
    "stream=stable",
    "/v1/pre-reboot",
  ),
);
const target = fc
  .array(piece, { maxLength: 5 })
  .map((pieces) => pieces.join("").replace(/[\r\n]/g, ""));

const UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n";
const request = fc.record({
  target: fc.oneof(
    target,
    target.map((text) => `/${text}`),
  ),
  kind: fc.constantFrom("GET", "POST", "upgrade"),
  body: fc.constantFrom("", "{}", "{", "value=1", '{"key":"YQ=="}'),
});

/** Sends a request as it is, and returns the first line of the response. */
function ask(
  address: string,
  { target, kind, body }: { target: string; kind: string; body: string },
) {
  const [host = "", port] = address.split(":");
  const method = kind === "POST" ? "POST" : "GET";
  const headers =
    kind === "upgrade" ? UPGRADE : `Content-Length: ${kind === "POST" ? body.length : 0}\r\n`;
  const text = `${method} ${target} HTTP/1.1\r\nHost: ${address}\r\n${headers}\r\n${kind === "POST" ? body : ""}`;
  return new Promise<string>((resolve) => {
    const socket = connect(Number(port), host);
    socket.setTimeout(30_000, () => resolve("no response within 30 s"));
    socket.on("error", (error) => resolve(error.message));
    socket.on("close", () => resolve("closed without a response"));
    socket.once("data", (bytes) => {
      resolve(bytes.toString("latin1").split("\r\n")[0] ?? "");
      socket.destroy();
    });
    socket.write(text, "latin1");
  });
}

test.each(["3.4", "3.6"])(
  "a server of etcd %s, fleet, discovery or updates answers a request with any bytes as its target",
  async (version) => {
    const parsed = parseScenario(SCENARIO.replace("VERSION", version), { file: "requests" });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
    const addresses = new Set<string>();
    const errors: unknown[] = [];
    const [port = 0] = await reservePorts([0]);
    const cluster = await new Promise<ServedCluster>((resolve, reject) => {
      const opened = (address: string): void => {
        addresses.add(address);
        if (addresses.size === 3) resolve(served);
      };
      const served = new ServedCluster({
        scenario: withoutEnd(parsed.value),
        seed: 1,
        plan: NO_FAULTS,
        speed: 20,
        ports: [port],
        fleetPort: 0,
        discoveryPort: 0,
        updatePort: 0,
        fleetOpened: (_, address) => opened(address),
        discoveryOpened: opened,
        updateOpened: opened,
        onError: (error) => errors.push(error),
        failed: reject,
      });
      served.start();
    });
    addresses.add(cluster.addressOf(0));
    const places = [...addresses];
    const requests = await fc.sample(request, { numRuns: Math.ceil(REQUESTS / 2) });
    let next = 0;
    const client = async (): Promise<void> => {
      for (let at = next++; at < requests.length; at = next++) {
        const sent = requests[at];
        const place = places[at % places.length];
        if (sent === undefined || place === undefined) return;
        const answer = await ask(place, sent);
        if (!/^HTTP\/1\.[01] \d{3} /.test(answer))
          throw new Error(`${JSON.stringify(sent)}: ${answer}`);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    expect(errors).toEqual([]);
    expect(await ask(cluster.addressOf(0), { target: "/health", kind: "GET", body: "" })).toContain(
      "200",
    );
    await cluster.stop();
  },
  30 * 60_000,
);
