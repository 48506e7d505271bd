/** One image has this machine's Python, with its OpenSSL, and the other a server of Go. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { shellIn } from "../../../bin/testing/shell.js";
import { whyNot } from "../../../property-tests/live/needs.js";
import { HAS_NATIVE_ENGINE } from "../../images/index.js";
import { buildImage, layerOfMachine } from "../../images/testing.js";
import { CERTIFICATE, serverKey } from "./keys.js";

const { folder, at, file } = scratch();

/** Port 80 is plain. Port 443 speaks what the argument says. The path of a request is the status of its reply. */
const SERVER = `
import os, signal, socket, ssl, sys, threading
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
try:
    with open("/proc/self/coredump_filter", "r+") as setting:
        print("filter", setting.read())
        setting.write("0x31")
except FileNotFoundError:
    print("filter is missing")
def serve(server):
    while True:
        try:
            with server.accept()[0] as client:
                request = client.recv(4096)
                status = request[5:8] if request.startswith(b"GET /") else b"400"
                client.sendall(b"HTTP/1.1 %s -\\r\\nconnection: close\\r\\ncontent-length: 0\\r\\n\\r\\n" % status)
        except OSError:
            pass
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/tls.pem")
context.verify_mode = ssl.CERT_OPTIONAL
context.maximum_version = ssl.TLSVersion[sys.argv[1]]
secure = context.wrap_socket(socket.create_server(("", 443)), server_side=True)
threading.Thread(target=serve, args=[secure], daemon=True).start()
serve(socket.create_server(("", 80)))
`;

const GO_SERVER = `
package main
import ("crypto/tls"; "net/http"; "os"; "strconv")
func main() {
  http.HandleFunc("/", func(reply http.ResponseWriter, request *http.Request) {
    status, _ := strconv.Atoi(request.URL.Path[1:])
    reply.WriteHeader(status)
  })
  version := map[string]uint16{"TLSv1_2": tls.VersionTLS12, "TLSv1_3": tls.VersionTLS13}[os.Args[1]]
  config := &tls.Config{MaxVersion: version, ClientAuth: tls.RequestClientCert}
  go (&http.Server{Addr: ":443", TLSConfig: config}).ListenAndServeTLS("/tls.pem", "/tls.pem")
  http.ListenAndServe(":80", nil)
}
`;

const MODULE_FILES = `
import encodings.idna, signal, ssl, sys, threading
print(*(getattr(m, "__file__", None) or "" for m in list(sys.modules.values())))
`;

const https = (port: number, status: number) => ({
  httpGet: { scheme: "HTTPS", port, path: `/${status}` },
});

function run(version: string, container: object, flags = "") {
  const labels = { app: "web" };
  const containers = [{ name: "web", image: "web", args: [version], ...container }];
  const template = { metadata: { labels }, spec: { containers } };
  const objects = [
    { apiVersion: "apps/v1", kind: "Deployment", spec: { template } },
    { apiVersion: "v1", kind: "Service", spec: { selector: labels, ports: [{ port: 80 }] } },
  ].map((each) => JSON.stringify({ ...each, metadata: { name: "web" } }));
  file("app.yaml", objects.join("\n---\n"));
  const command = "orrery run -q --manifests app.yaml --image web=web.tar --read 'GET /200'";
  return shellIn(folder, `${command} ${flags} 2>&1`);
}

const KEYS = { "/tls.pem": CERTIFICATE + serverKey() };

function buildPython(): Promise<string> {
  const modules = execFileSync("/usr/bin/python3", ["-S", "-c", MODULE_FILES]).toString();
  const python = layerOfMachine("/usr/bin/python3", ...(modules.match(/\/\S+/g) ?? []));
  return buildImage(at("web.tar"), {
    layers: [python, { "/server.py": SERVER, ...KEYS }],
    settings: { Entrypoint: ["/usr/bin/python3", "-SBu", "/server.py"] },
  });
}

function buildGo(): Promise<string> {
  file("server.go", GO_SERVER);
  const env = { ...process.env, CGO_ENABLED: "0" };
  execFileSync("go", ["build", "-o", "server", "server.go"], { cwd: folder, env });
  return buildImage(at("web.tar"), {
    layers: [{ "/server": { content: readFileSync(at("server")) }, ...KEYS }],
    settings: { Entrypoint: ["/server"] },
  });
}

function withImage(build: () => Promise<string>): void {
  beforeAll(async () => {
    // Go's own cache would move with this variable, so the image is built first.
    await build();
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  }, 300_000);
  afterAll(() => void vi.unstubAllEnvs());
}

const untested = (text: string) => expect.stringMatching(`untested: .*the reply to ${text}`);

function testProbes(): void {
  test("a probe passes, a hook falls back to plain HTTP, and the log verifies", async () => {
    const container = { readinessProbe: https(443, 200), lifecycle: { preStop: https(80, 200) } };
    const { code, out } = await run("TLSv1_3", container, "--overwrite --out web.orlog");
    expect([code, out]).toEqual([0, expect.not.stringMatching(/untested|hook/)]);
    expect((await shellIn(folder, "orrery verify web.orlog")).code).toBe(0);
  });

  test.each([
    [443, "status 503"],
    [80, "its reply is HTTP, and not HTTPS"],
  ])("a probe of port %i fails with: %s", async (port, problem) => {
    const { code, out } = await run("TLSv1_3", { readinessProbe: https(port, 503) });
    expect([code, out]).toEqual([3, expect.stringContaining(problem)]);
  });

  test("a probe of a server with only TLS 1.2 only connects, and is named", async () => {
    const { code, out } = await run("TLSv1_2", { readinessProbe: https(443, 503) });
    const text =
      "a probe of web over HTTPS on port 443, which only connects because the server has only TLS 1.2";
    expect([code, out.replace(/\s+/g, " ")]).toEqual([0, untested(text)]);
  });
}

describe.skipIf(whyNot("python3"))("over HTTPS to Python", () => {
  withImage(buildPython);
  testProbes();

  test("a program can set its coredump_filter", async () => {
    const { code } = await run("TLSv1_3", {}, "--overwrite --out web.orlog");
    expect(code).toBe(0);
    expect(readFileSync(at("web.orlog"), "utf8")).toContain("filter 00000033");
  });
});

describe.skipIf(whyNot("go") || !HAS_NATIVE_ENGINE)("over HTTPS to Go", () => {
  withImage(buildGo);
  testProbes();
});
