import { expect, test } from "vitest";
import { diagnoseUnit } from "./diagnose.js";

const diagnose = (name: string, ...lines: string[]) => {
  const found = diagnoseUnit(name, `${lines.join("\n")}\n`);
  return {
    load: found?.load,
    said: found?.findings.map(({ endLine, fault }) => `${endLine} ${fault}`),
  };
};

test("each complaint names the line and what is wrong with it", () => {
  const lines = ["early", "[Unit]", "Colour=red", "no equals", "[Odd]", "x", "[Service]"];
  expect(diagnose("a.service", ...lines, "ExecStart=/bin/true", "Type=simpel", "=x")).toEqual({
    load: "loaded",
    said: [
      "1 outside-section",
      "3 unknown-key",
      "4 no-equals",
      "5 unknown-section",
      "9 value",
      "10 no-key",
    ],
  });
});

test("a mistake in a continued value is reported at its last line", () => {
  const lines = ["[Unit]", "After=a.service \\", "  nonsense", "[Service]", "ExecStart=/bin/true"];
  expect(diagnose("a.service", ...lines).said).toEqual(["3 value"]);
});

test("an invalid command makes the unit unusable, and the lines after it are not checked", () => {
  const lines = ["[Service]", "ExecStart=bin/true", "Type=simpel"];
  expect(diagnose("a.service", ...lines)).toEqual({ load: "bad-setting", said: ["2 value"] });
  expect(diagnose("a.service", "[Service]", "ExecStart=/bin/true", "ExecStop=-x/y").load).toBe(
    "loaded",
  );
});

test("a unit without what its type needs cannot be started", () => {
  expect(diagnose("a.timer", "[Timer]").load).toBe("bad-setting");
  expect(diagnose("a.socket", "[Socket]").load).toBe("bad-setting");
  expect(diagnose("a.target", "[Unit]").load).toBe("loaded");
});

test("a broken section header makes the whole file invalid", () => {
  expect(diagnose("a.service", "[Service", "ExecStart=/bin/true").load).toBe("error");
});

test("a unit that is named by its instance is a unit, in a template too", () => {
  const lines = [
    "[Unit]",
    "BindsTo=a@%i.service",
    "After=%p@b.service",
    "[Service]",
    "ExecStart=/a",
  ];
  expect(diagnose("s@.service", ...lines).said).toEqual([]);
  expect(diagnose("s@1.service", ...lines).said).toEqual([]);
  expect(diagnose("s.service", "[Unit]", "After=a%i.x", "[Service]", "ExecStart=/a").said).toEqual([
    "2 value",
  ]);
});

test("each wrong word of a line is quoted once, and long lines are truncated", () => {
  const words = Array.from({ length: 20_000 }, (_, i) => `wrong${i}`).join(" ");
  const lines = ["[Unit]", `After=${words}`, "[Service]", `SuccessExitStatus=${words}`];
  const text = `${lines.join("\n")}\nEnvironment=${words}\nExecStartPre=/bin/a${" ; b".repeat(9_000)}\n`;
  const findings = diagnoseUnit("a.service", text)?.findings ?? [];
  expect(findings.length).toBeGreaterThan(40_000);
  expect(findings[1]?.found).toBe("After=wrong1");
  const quoted = findings.reduce((sum, { found }) => sum + found.length, 0);
  expect(quoted).toBeLessThan(110 * findings.length);
});

test.each([
  ["ExecStart=/bin/true %k", "an unknown specifier"],
  ["ExecStart=/bin/date +%F", "a format of date(1) without %%"],
  ["User=%z", "an unknown specifier"],
  ["User=core:core", "a user and a group as chown(1) takes them"],
  ["WorkingDirectory=app", "a relative directory"],
])("%s costs the unit: %s", (line) => {
  const found = diagnose("a.service", "[Service]", "ExecStart=/bin/true", line, "Type=simpel");
  expect(found).toEqual({ load: "bad-setting", said: ["3 value"] });
});

test.each([
  ["LimitNOFILE=unlimited", "a number, SOFT:HARD or infinity"],
  ["LimitNOFILE=64k", "a number, SOFT:HARD or infinity"],
  ["LimitNOFILE=65536:1024", "a soft limit up to the hard limit"],
  ["LimitMEMLOCK=64MB", "a size such as 64M, SOFT:HARD or infinity"],
  ["MemoryMax=512m", "a size such as 512M or 2G, a share such as 50%, or infinity"],
  ["CPUQuota=50", "a share of a CPU such as 50%"],
  ["Nice=20", "a number from -20 to 19"],
  ["OOMScoreAdjust=-1001", "a number from -1000 to 1000"],
  ["RuntimeDirectory=/run/app", "a path relative to the directory of RuntimeDirectory="],
  ["ExecStartPre=/bin/grep v1\\.2 /a", "an escape sequence that exists, or \\\\. for a backslash"],
])("%s: systemd expects %s", (line, expected) => {
  const found = diagnoseUnit("a.service", `[Service]\nExecStart=/bin/true\n${line}\n`);
  expect(found?.load).toBe("loaded");
  expect(found?.findings.map(({ problem }) => problem?.expected)).toEqual([expected]);
});

test.each(["MemoryLimit=1G", "CPUShares=512", "StandardOutput=syslog", "User=nobody"])(
  "%s works, and is obsolete",
  (line) => {
    const found = diagnose("a.service", "[Service]", "ExecStart=/bin/true", line);
    expect(found).toEqual({ load: "loaded", said: ["3 deprecated"] });
  },
);

test("a path unit may watch the path that its instance names", () => {
  const found = diagnose("load@.path", "[Path]", "PathExists=%f");
  expect(found).toEqual({ load: "loaded", said: [] });
});
