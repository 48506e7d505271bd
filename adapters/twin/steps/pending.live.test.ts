import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { whyNot } from "../../../property-tests/live/needs.js";
import { DrivenHost } from "./host.js";
import { readPending } from "./pending.js";

describe.skipIf(whyNot("dnf") !== null)("a real dnf, with a root folder of its own", () => {
  const root = mkdtempSync(join(tmpdir(), "orrery-dnf-"));
  afterAll(() => rmSync(root, { recursive: true }));
  const env = { ...process.env, HOME: root, PATH: `${root}/bin:${process.env.PATH}` };
  const sh = (script: string) =>
    execFileSync("sh", ["-c", script], { cwd: root, env, encoding: "utf8", stdio: "pipe" });
  const shell = {
    run: async (script: string) => ({ code: 0, stdout: sh(`${script}\ntrue`), stderr: "" }),
    async close() {},
  };
  const host = new DrivenHost("h", shell, {
    image: null,
    stateDir: null,
    stepTimeoutMs: 1_000,
    root,
  });
  const NAME = "libshop-with-a-name-that-is-so-long-that-dnf-breaks-its-line";

  function publish(version: number): void {
    const spec = `Name: ${NAME}\nVersion: ${version}\nRelease: 1\nSummary: a test\nLicense: MIT\nBuildArch: noarch\n%description\n%files\n`;
    writeFileSync(join(root, "spec"), spec);
    sh('rpmbuild -bb --define "_rpmdir $PWD/repository" spec && createrepo_c repository');
  }

  test("lists what its old cache lacks, and nothing after the upgrade", async () => {
    for (const folder of ["bin", "var/tmp", "etc/yum.repos.d"])
      mkdirSync(join(root, folder), { recursive: true });
    const repository = `[shop]\nbaseurl=file://${root}/repository\ngpgcheck=0\n`;
    writeFileSync(join(root, "etc/yum.repos.d/shop.repo"), repository);
    const dnf = `#!/bin/sh\nexec /usr/bin/dnf --installroot=${root} --releasever=9 "$@"\n`;
    writeFileSync(join(root, "bin/dnf"), dnf, { mode: 0o755 });
    publish(1);
    sh(`dnf -y install ${NAME}`);
    publish(2);
    const command = "dnf -y --refresh upgrade";
    expect(await readPending(host, command)).toEqual({ packages: [`${NAME} 2-1`] });
    sh(command);
    expect(await readPending(host, command)).toEqual({ packages: [] });
    expect(readdirSync(join(root, "var/tmp"))).toEqual([]);
    expect(await readPending(host, `${command} && ./migrate`)).toBeUndefined();
    rmSync(join(root, "repository"), { recursive: true });
    expect(await readPending(host, command)).toEqual({ unknown: expect.stringMatching(/shop/) });
  });
});
