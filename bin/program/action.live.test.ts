/** Runs the steps of action.yml as a runner of GitHub would, for a project in Python. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { resolve } from "node:path";
import { parse as parseHtml } from "parse5";
import { beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { whyNot } from "../../property-tests/live/needs.js";
import { scratch } from "../testing/program.js";

const { folder, at, file } = scratch();
const action = parse(readFileSync("action.yml", "utf8"));
const MARKUP = "</code></table><img src=x> [a](b) | @c";
const SERVER = `import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    kept = {}
    def reply(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)
    def do_PUT(self):
        self.kept[self.path] = self.rfile.read(int(self.headers["content-length"]))
        self.reply(200, b"")
    def do_GET(self):
        self.reply(200, self.kept[self.path]) if self.path in self.kept else self.reply(404, b"${MARKUP}")
http.server.HTTPServer(("", 5000), Handler).serve_forever()
`;

function runSteps(given: Record<string, string>) {
  const inputOf = (expression: string) => {
    const [, name = ""] = /^\$\{\{ inputs\.(\w+) \}\}$/.exec(expression) ?? [];
    return given[name] ?? action.inputs[name].default;
  };
  const ofRunner = {
    GITHUB_ACTIONS: "true",
    GITHUB_ACTION_PATH: at("action"),
    GITHUB_STEP_SUMMARY: file("summary.md", ""),
  };
  return action.runs.steps.map(
    ({ run, env = {} }: { run: string; env?: Record<string, string> }) => {
      const own = Object.entries(env).map(([name, value]) => [name, inputOf(value)]);
      return spawnSync("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", run], {
        cwd: folder,
        env: { ...process.env, ...ofRunner, ...Object.fromEntries(own) },
        encoding: "utf8",
      });
    },
  );
}

const tagsIn = (node: object): string[] =>
  [Object(node).tagName ?? [], ...(Object(node).childNodes ?? []).map(tagsIn)].flat();

describe.skipIf(whyNot("python3"))("the action", () => {
  beforeAll(() => {
    const filter = (path: string) => !/^(?:node_modules|dist|\.git|\.ci)$/.test(path);
    cpSync(".", at("action"), { recursive: true, filter });
    symlinkSync(resolve("node_modules"), at("action/node_modules"));
    mkdirSync(at("my app"));
    file("my app/app.py", SERVER);
    file("my app/Procfile", "web: /usr/bin/python3 app.py\n");
  });

  test("builds Orrery, fails a server that forgets, and keeps its text as text in the summary", () => {
    const words =
      "--write PUT /{key} {value}\r\n\n  --read GET /{key}\n--env NOTE=$(touch pasted) 'a' *\n--no-shrink\n";
    const [build, check] = runSteps({ folder: "my app", arguments: words });
    expect(build).toMatchObject({ status: 0 });
    expect(check).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("::error title=orrery check"),
    });
    expect(check.stdout).toContain("NOTE=$(touch pasted) ");
    expect(readFileSync(at("orrery.xml"), "utf8")).toContain("<failure");
    const [heading, html = "", ...rest] = readFileSync(at("summary.md"), "utf8")
      .trim()
      .split("\n\n");
    expect([heading, rest]).toEqual(["### The check of Orrery failed", []]);
    expect(html).toMatch(
      /^<table>.*<td>failure<\/td><td><code>web loses power<.*&#60;img src=x&#62;.*$/,
    );
    expect(tagsIn(parseHtml(html))).not.toContain("img");
  });
});

test("no input is pasted into a script", () => {
  for (const { run } of action.runs.steps) expect(run).not.toContain("${{");
});

// actionlint reads only workflows, so the steps become one.
test.skipIf(whyNot("actionlint"))("actionlint accepts the steps, and the guide's workflow", () => {
  const inputs = Object.fromEntries(
    Object.keys(action.inputs).map((name) => [name, { type: "string" }]),
  );
  const jobs = { steps: { "runs-on": "ubuntu-latest", steps: action.runs.steps } };
  const [, guide = ""] =
    /```yaml\n(on:.*?)```/s.exec(readFileSync("docs/guides/ci.md", "utf8")) ?? [];
  for (const path of ["project/.git", "project/.github/workflows"])
    mkdirSync(at(path), { recursive: true });
  cpSync("action.yml", at("project/action.yml"));
  file(
    "project/.github/workflows/steps.yml",
    stringify({ on: { workflow_call: { inputs } }, jobs }),
  );
  file("project/.github/workflows/guide.yml", guide.replace("OWNER/orrery@REF", "./"));
  expect(spawnSync("actionlint", { cwd: at("project"), encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: "",
  });
});
