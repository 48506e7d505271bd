/** The same patch of ten hosts of the lab, by `orrery rollout` and by a playbook with `serial: 1`. */
import { execFileSync, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { MILLISECOND } from "../core/kernel/index.js";
import { STEADY } from "../core/operate/status/index.js";
import {
  hasProgram,
  type LabHost,
  type LabSettings,
  labCopyWith,
  labDown,
  labPackage,
  labPaths,
  labPlain,
  labUp,
  testLabSettings,
  whyNoLab,
} from "../property-tests/lab/index.js";
import { until } from "../property-tests/live/until.js";
import { print } from "./report.js";

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const HOSTS = 10;

const PATCHES = [
  { name: "without a reboot", postinst: "systemctl restart app.service", boots: 0 },
  { name: "with a reboot", postinst: "touch /run/reboot-required", boots: 1 },
] as const;

/** The root of cgroup2, which is a subfolder on a machine that also has version 1. */
const CGROUPS = ["/sys/fs/cgroup/unified", "/sys/fs/cgroup"].find((root) =>
  existsSync(join(root, "cgroup.controllers")),
);

interface Lab {
  readonly settings: LabSettings;
  readonly hosts: readonly LabHost[];
}

interface Cost {
  readonly wallSeconds: number;
  readonly cpuSeconds: number;
}

function runOnAll({ settings, hosts }: Lab, script: string): string[] {
  const { sshConfig } = labPaths(settings);
  return hosts.map(({ name }) =>
    execFileSync("ssh", ["-F", sshConfig, name, script], { encoding: "utf8", stdio: "pipe" }),
  );
}

/** Boots plain Debian hosts with Python, which Ansible needs, and with version 1 of the package. */
async function bootHosts(settings: LabSettings): Promise<Lab> {
  // The apt module takes no options for its update, so the local repository must be the hosts' only source.
  const apt = join(labPaths(settings).root, "etc/apt");
  writeFileSync(join(apt, "sources.list"), "deb [trusted=yes] file:/disk/repository ./\n");
  writeFileSync(join(apt, "apt.conf.d/lab"), 'APT::Sandbox::User "root";\n');
  const hosts = await labUp(settings, HOSTS, console.error);
  await labPlain(settings, hosts);
  labPackage(settings, hosts, "1", "");
  runOnAll({ settings, hosts }, "apt-get update && apt-get -y install shop");
  // Orrery's baseline leaves out what has only just started, and would be cheaper than on real hosts.
  await sleep(STEADY / MILLISECOND);
  return { settings, hosts };
}

/**
 * Runs a command in an empty home and in a cgroup of its own. The time of a shell's children would leave out the ssh
 * processes that Ansible's ControlPersist detaches. The hosts have other cgroups.
 */
async function measureController(cgroup: string, words: readonly string[]): Promise<Cost> {
  using home = mkdtempDisposableSync(join(tmpdir(), "orrery-bench-"));
  const members = join(cgroup, "cgroup.procs");
  const env = { PATH: process.env.PATH, HOME: home.path, LC_ALL: "C.UTF-8" };
  mkdirSync(cgroup);
  try {
    const began = performance.now();
    // Ansible refuses pipes that do not block, so the output goes to a file.
    const script = 'echo $$ >"$0" && exec "$@" >output 2>&1';
    const { status } = spawnSync("sh", ["-c", script, members, ...words], {
      cwd: home.path,
      env,
      stdio: "ignore",
    });
    const wallSeconds = (performance.now() - began) / 1_000;
    const output = readFileSync(join(home.path, "output"), "utf8");
    if (status !== 0) throw new Error(`${words.join(" ")} ended with ${status}:\n${output}`);
    if (process.argv.includes("--verbose")) console.log(output);
    const usage = /^usage_usec (\d+)/m.exec(readFileSync(join(cgroup, "cpu.stat"), "utf8"));
    return { wallSeconds, cpuSeconds: Number(usage?.[1]) / 1e6 };
  } finally {
    writeFileSync(join(cgroup, "cgroup.kill"), "1");
    await until(10, "the end of idle connections", () => readFileSync(members, "utf8") === "");
    rmdirSync(cgroup);
  }
}

function countBoots({ settings, hosts }: Lab): number[] {
  return hosts.map(({ name }) => {
    const log = readFileSync(join(labPaths(settings).host(name), "boot.log"), "utf8");
    return log.split(" boot ").length - 1;
  });
}

async function compare(lab: Lab, cgroup: string): Promise<void> {
  const { hostList, sshConfig } = labPaths(lab.settings);
  const orrery = [
    ...[process.execPath, pathOf("../dist/bin/orrery.js"), "rollout", "--apply"],
    ...["--hosts", hostList, "--ssh-config", sshConfig],
    ...["--policy", pathOf("peers/ansible/patch-policy.yaml")],
  ];
  const ansible = [
    ...["ansible-playbook", "--inventory", hostList, `--ssh-common-args=-F '${sshConfig}'`],
    pathOf("peers/ansible/patch.yml"),
  ];
  let version = 1;
  for (const { name, postinst, boots } of PATCHES) {
    const patchWith = async (label: string, words: readonly string[]): Promise<Cost> => {
      labPackage(lab.settings, lab.hosts, String(++version), postinst);
      const expectedBoots = countBoots(lab).map((count) => count + boots);
      const cost = await measureController(cgroup, words);
      const versions = runOnAll(lab, "dpkg-query --show shop");
      if (versions.some((line) => line !== `shop\t${version}\n`))
        throw new Error(`${label} did not install version ${version}:\n${versions.join("")}`);
      if (countBoots(lab).join() !== expectedBoots.join())
        throw new Error(`${label} left boot counts of ${countBoots(lab)}, not ${expectedBoots}`);
      const figures = `${cost.wallSeconds.toFixed(1)} s, ${cost.cpuSeconds.toFixed(1)} s`;
      print(`${name}: ${label}`, figures);
      return cost;
    };
    const [own, peer] = [await patchWith("Orrery", orrery), await patchWith("Ansible", ansible)];
    const ratios = [own.wallSeconds / peer.wallSeconds, own.cpuSeconds / peer.cpuSeconds];
    print(`${name}: ratio`, ratios.map((ratio) => ratio.toFixed(2)).join(", "));
  }
}

/** The names and the network differ from those of the tests, which may run at the same time. */
function benchLabSettings(): LabSettings {
  const number = process.env.ORRERY_LAB_INSTANCE ?? "";
  return {
    ...testLabSettings(process.env),
    instance: `bench${number}`,
    bridge: `orrery3${number}`,
    network: `10.80.${number || 0}`,
  };
}

function whyNotHere(): string | null {
  if (!hasProgram("ansible-playbook")) return "Ansible is not installed";
  return CGROUPS === undefined ? "no cgroup2 is mounted" : whyNoLab();
}

/** It needs root, Ansible, Linux 5.14 and the programs of the lab. `--verbose` prints the output of both tools. */
export async function benchAnsible(): Promise<void> {
  const obstacle = whyNotHere();
  if (obstacle !== null || CGROUPS === undefined)
    return console.log(`ansible: skipped, because ${obstacle}`);
  console.log(`ansible: wall time and the controller's CPU time for a patch of ${HOSTS} hosts`);
  const settings = labCopyWith(benchLabSettings(), "python", "python3 python3-apt", console.error);
  await labDown(settings);
  try {
    await compare(await bootHosts(settings), join(CGROUPS, `orrery-bench-${process.pid}`));
  } finally {
    await labDown(settings);
  }
}
