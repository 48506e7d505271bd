import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { scratch } from "../testing/program.js";

const { folder, at, file } = scratch();
const PROGRAM = fileURLToPath(new URL("../../dist/bin/orrery.js", import.meta.url));
const hasJava = spawnSync("javac", ["-version"]).status === 0;

/** Java compiles it at each start, which takes seconds. It keeps its values only in memory. */
const WEB = `import com.sun.net.httpserver.HttpServer;
public class Web {
  public static void main(String[] words) throws Exception {
    var values = new java.util.HashMap<String, byte[]>();
    var server = HttpServer.create(new java.net.InetSocketAddress(5000), 0);
    server.createContext("/", call -> {
      var key = call.getRequestURI().getPath();
      if (call.getRequestMethod().equals("PUT")) values.put(key, call.getRequestBody().readAllBytes());
      var value = values.getOrDefault(key, new byte[0]);
      call.sendResponseHeaders(value.length == 0 ? 404 : 200, 0);
      call.getResponseBody().write(value);
      call.close();
    });
    server.start();
  }
}`;

/** Checks the folder, and sends SIGINT once `isDue` holds for its standard error. */
async function interrupted(words: readonly string[], isDue: (err: string) => boolean) {
  const child = spawn(process.execPath, [PROGRAM, "check", "-w", "1", ...words], { cwd: folder });
  onTestFinished(() => void child.kill("SIGKILL"));
  const closed = once(child, "close");
  let [out, err] = ["", ""];
  child.stdout.on("data", (text) => (out += text));
  child.stderr.on("data", (text) => (err += text));
  while (child.exitCode === null && !isDue(err)) await sleep(20);
  const beganMs = Date.now();
  child.kill("SIGINT");
  const [code] = await closed;
  return { code, out, err, tookMs: Date.now() - beganMs };
}

describe.skipIf(whyNot("databases") || !hasJava)("Ctrl+C during the start of a JVM", () => {
  const drafts = (): string[] => (existsSync(at("out")) ? readdirSync(at("out")) : []);

  test.each(
    sampled([
      ["in a drill after a failed one", (err: string) => err.includes(": FAIL")],
      ["in the run that writes the log", () => drafts().length > 0],
    ]),
  )("ends a check at once with its failure, %s", async (_, isDue) => {
    file("Web.java", WEB);
    file("Procfile", "web: java Web.java\n");
    const { code, out, tookMs } = await interrupted([".", "--out", "out"], isDue);
    expect([code, out]).toEqual([1, expect.stringMatching(/was lost.*reproduce:.*left no time/s)]);
    expect(tookMs).toBeLessThan(2_000);
    expect(drafts()).toEqual([]);
  });
});

test.skipIf(!IS_FULL || whyNot("databases"))(
  "a route is shown when it ends, and Ctrl+C keeps its row",
  async () => {
    cpSync(new URL("../../check/client/testing/bank.py", import.meta.url), at("bank.py"));
    file("Procfile", "web: /usr/bin/python3 bank.py\n");
    file(
      "smoke.sh",
      `curl -sf localhost:5000/accounts -d '{"name":"ann"}'
curl -sf localhost:5000/accounts/1/payments -d '{"text":"rent"}'
curl -sf localhost:5000/accounts/1\n`,
    );
    const input = "--procfile Procfile --ports 5000 --env STORE=sqlite --env BUG=no-transaction";
    const { code, out } = await interrupted(
      [...input.split(" "), "--tests", "sh smoke.sh"],
      (err) => err.includes('route "POST /accounts": ok'),
    );
    expect([code, out]).toEqual([
      130,
      expect.stringMatching(
        /^ok +POST \/accounts +\d+ trials\n\? +POST .*payments .*was interrupted/m,
      ),
    ]);
  },
);
