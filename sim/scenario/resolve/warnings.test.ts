import { expect, test } from "vitest";
import { parseScenario } from "../index.js";
import { problemsOf, SMALL } from "../testing.js";
import { decodeText, decodeVerbatim } from "../yaml/text.js";

/** Found and expected of each warning, with its line. */
function warningsOf(text: string): string[] {
  const parsed = parseScenario(text, { file: "test.yaml" });
  if (!parsed.ok) throw new Error(parsed.diagnostics.map(({ found }) => found).join("\n"));
  return parsed.warnings.map(({ position, found }) => `${position.line}: ${found}`);
}

const HOST = `orrery: 1
name: one
duration: 2m
hosts:
  - name: h1
    os: { version: 1000.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        units:
          - name: web.service
            command: start
            content: |
              [Service]
              COMMAND
`;

test.each([
  ["docker run", "ExecStart=/usr/bin/docker run --rm example/web", "docker"],
  ["docker in a shell", "ExecStart=/bin/sh -c 'sleep 1 && docker pull example/web'", "docker"],
  ["rkt", "ExecStart=/usr/bin/rkt run docker://example/web", "rkt"],
])("a unit that uses %s needs containers", (_, command, engine) => {
  expect(warningsOf(HOST.replace("COMMAND", command))).toEqual([
    `15: web.service, which needs ${engine}`,
  ]);
});

test("an image that the scenario does not declare is reported once, with a similar name", () => {
  const text = HOST.replace(
    "COMMAND",
    `ExecStartPre=-/usr/bin/docker pull example/web
              ExecStart=/usr/bin/docker run --name web \\
                example/web
              ExecStop=/usr/bin/docker stop web`,
  );
  const images = "containers: { images: { example/webb: { layers: [1MB] } } }\n";
  const parsed = parseScenario(text + images, { file: "test.yaml" });
  expect(parsed).toMatchObject({
    ok: true,
    warnings: [
      {
        position: { line: 15 },
        found: "the image example/web:latest in web.service",
        advice: 'Did you mean "example/webb:latest"?',
      },
    ],
  });
  expect(warningsOf(text + images.replace("webb", "web"))).toEqual([]);
});

test("images that depend on variables and programs that only name docker are accepted", () => {
  const image = "ExecStart=/usr/bin/docker run example/$APP arg";
  expect(warningsOf(`${HOST.replace("COMMAND", image)}containers: {}\n`)).toEqual([]);
  const restart = "ExecStart=/usr/bin/systemctl restart docker";
  expect(warningsOf(HOST.replace("COMMAND", restart))).toEqual([]);
});

test("keys without an effect are reported", () => {
  const text = SMALL.replace("{version: 1010.0.0,", '{version: 1010.0.0, etcd: "3.5",');
  expect(warningsOf(`${text}etcd: {fidelity: store}\n`)).toEqual([
    '15: the key "releases.etcd"',
    '33: the key "etcd.fidelity"',
  ]);
  expect(
    warningsOf(HOST.replace("COMMAND", "").replace("    os:", "    update_group: a\n    os:")),
  ).toEqual(['6: the key "hosts.update_group"']);
});

test("an update group that the service does not know is reported, from either place", () => {
  const spare = (more: string) => SMALL.replace("name: spare\n", `name: spare\n${more}`);
  expect(warningsOf(spare("    update_group: beta\n"))).toEqual([
    '11: the update group "beta" of spare',
  ]);
  const config = '    cloud_config: "#cloud-config\\ncoreos: {update: {group: beta}}"\n';
  expect(warningsOf(spare(config))).toEqual(['11: the update group "beta" of spare']);
  expect(warningsOf(spare(config.replace("beta", "default")))).toEqual([]);
});

test("an unknown kind of fact is refused, with the name that was meant", () => {
  const expects = (kind: string) =>
    problemsOf(
      SMALL.replace("expect:\n", `expect:\n  - {facts: ${kind}, count: 0, during: 0s..5m}\n`),
    );
  expect(expects("host.rebooting")).toEqual([]);
  expect(expects("service.rollout")).toEqual([]);
  expect(expects("host.reboots")).toMatchObject([
    { code: "E_SCENARIO_REFERENCE", advice: 'Did you mean "host.rebooting"?' },
  ]);
});

test.each(["units", "processes", "variants"])("a key __proto__ under %s is refused", (key) => {
  const text = SMALL.replace(/units:\n[\s\S]*?timeline:/, "timeline:").replace(
    / {2}- .*fleet.*/,
    "",
  );
  expect(problemsOf(`${text}${key}: {__proto__: {}}\n`)).toMatchObject([
    { code: "E_SCENARIO_UNKNOWN_KEY", found: 'the key "__proto__"' },
  ]);
});

test.each([
  ["36500d", "at most 3650d"],
  ["10000000MB", "a duration"],
])("a duration of %s is refused with the limit or the form", (duration, expected) => {
  expect(problemsOf(SMALL.replace("duration: 10m", `duration: ${duration}`))).toMatchObject([
    { code: "E_SCENARIO_VALUE", expected: expect.stringContaining(expected) },
  ]);
});

test.each([
  ["10 min", "Write 10m."],
  ["1,5h", "Write 1.5h."],
  ["90 seconds", "Write 90s."],
  ["600", "Add a unit: 600s or 600ms."],
])("a duration written as %s gets the right spelling", (written, advice) => {
  expect(problemsOf(SMALL.replace("duration: 10m", `duration: ${written}`))).toMatchObject([
    { advice },
  ]);
});

test.each([
  ["a tab", "count: 3", "count: 3\n\tzones: b", "a tab in the indentation"],
  ["a no-break space", "name: small", "name:\u00a0small", "a no-break space (U+00A0)"],
  ["a Markdown fence", "orrery: 1", "```yaml\norrery: 1", "a Markdown code fence"],
])("a syntax error names %s as its cause", (_, from, to, found) => {
  expect(problemsOf(SMALL.replace(from, to))).toMatchObject([{ code: "E_YAML_SYNTAX", found }]);
});

test("values of another type get the right spelling", () => {
  const advice = (from: string, to: string) => problemsOf(SMALL.replace(from, to))[0]?.advice;
  expect(advice("present: false", "present: no")).toBe("Write false, without quotes.");
  expect(advice("kind: panic-on-boot", "kind: exit, unit: a, after: 1s, code: '2'")).toBe(
    "Remove the quotes: 2.",
  );
  expect(problemsOf(SMALL.replace("orrery: 1", 'orrery: "1"'))).toEqual([]);
});

test("UTF-16 and old Mac line ends are read, but a file for another program must be UTF-8", () => {
  const utf16 = new Uint8Array(Buffer.from(`\ufeff${SMALL}`, "utf16le"));
  expect(decodeText(utf16, "t")).toMatchObject({ value: SMALL });
  expect(decodeVerbatim(utf16, "t")).toMatchObject({ diagnostics: [{ found: "UTF-16" }] });
  expect(decodeVerbatim(Uint8Array.of(0x6f, 0x0a, 0x6f, 0xc3, 0x28), "t")).toMatchObject({
    diagnostics: [{ code: "E_FILE_NOT_TEXT", position: { line: 2, column: 2 } }],
  });
  expect(problemsOf(SMALL.replaceAll("\n", "\r"))).toEqual([]);
  expect(problemsOf(`\ufeff${SMALL}`)).toEqual([]);
});
