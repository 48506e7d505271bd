import { spawnSync } from "node:child_process";
import { Argument, Command, Option } from "commander";
import { ETCD_LINES, type EtcdLine } from "./etcd-programs.js";
import { LAB_DEFECTS, type LabDefect, labImage } from "./images.js";
import { labDown, labKill, labOn, labStatus, labUp } from "./lab.js";
import { labOstree, labOstreeRelease } from "./ostree.js";
import { ensureRoot } from "./root.js";
import { type LabHost, labPaths, labSettings } from "./settings.js";
import { LabError, whyNoLab, whyNoVm } from "./shell.js";
import { vmImage } from "./vm.js";

const settings = labSettings(process.env);
const paths = labPaths(settings);
const say = (line: string): void => console.error(line);

const driveFlags = (hosts: readonly LabHost[]): string =>
  [
    ...hosts.map((host) => `--host ${host.name}=ssh://root@${host.address}`),
    `--identity ${paths.identity}`,
    `--known-hosts ${paths.knownHosts}`,
  ].join(" ");

async function hostNamed(name: string): Promise<LabHost> {
  const host = (await labStatus(settings)).find((one) => one.name === name);
  if (host === undefined) throw new LabError(`the lab has no host ${name}`);
  return host;
}

const program = new Command("lab")
  .enablePositionalOptions()
  .description(
    "Real hosts on this machine: containers with two slots, RAUC, systemd and etcd, reached over SSH.",
  )
  .addHelpText(
    "after",
    `
Examples:
  npm run lab -- up --hosts 3
  npm run lab -- status
  npm run lab -- ssh h1 systemctl list-units
  npm run lab -- image 2          builds a release, and prints the path of its bundle
  npm run lab -- kill h2          as if its power were cut
  npm run lab -- down
ORRERY_LAB_DIR says where the root file system and the keys are kept (now ${settings.directory}).`,
  );

program
  .command("up")
  .description("boot the hosts that are not running")
  .option("--hosts <count>", "how many", "3")
  .addOption(
    new Option("--etcd <line>", "the release of etcd; 3.5 and 3.6 are built with Go")
      .choices(ETCD_LINES)
      .default("3.4"),
  )
  .option(
    "--k3s",
    "run the members as k3s does: under its name, with its files and TLS, and without etcdctl",
  )
  .option("--no-etcd", "don't make new hosts members of an etcd cluster")
  .option("--vm", "run a new h1 under QEMU, with a kernel and GRUB of its own; this takes minutes")
  .action(async (flags: { hosts: string; etcd: EtcdLine | false; k3s?: true; vm?: true }) => {
    const hosts = await labUp(settings, Number(flags.hosts), say, flags);
    for (const host of hosts) console.log(`${host.name} ${host.address} ${host.machineId}`);
    say(`flags for drive: ${driveFlags(hosts)}`);
    say(`flags for status and rollout: --hosts ${paths.hostList} --ssh-config ${paths.sshConfig}`);
  });

const defects = Object.entries(LAB_DEFECTS).map(([name, about]) => `  ${name.padEnd(11)}${about}`);

program
  .command("image")
  .description("build a release, and print the path of its RAUC bundle")
  .argument("<version>")
  .addArgument(new Argument("[defect]").choices(Object.keys(LAB_DEFECTS)).default("none"))
  .addHelpText("after", `\nDefects:\n${defects.join("\n")}`)
  .option("--vm", "build it for the virtual machine")
  .action((version: string, defect: LabDefect, flags: { vm?: true }) => {
    const reason = flags.vm === true ? whyNoVm() : whyNoLab();
    if (reason !== null) throw new LabError(reason);
    ensureRoot(settings, say);
    console.log((flags.vm === true ? vmImage : labImage)(settings, version, defect).bundle);
  });

program
  .command("ostree")
  .description("let the hosts boot by ostree, and commit a release to their remote")
  .argument("<version>")
  .addArgument(new Argument("[defect]").choices(["none", "sick"]).default("none"))
  .action(async (version: string, defect: LabDefect) => {
    const hosts = await labStatus(settings);
    await labOstree(settings, hosts);
    labOstreeRelease(settings, hosts, version, defect);
  });

program
  .command("down")
  .description(
    "stop all hosts and remove the network, but keep the root file system for the next start",
  )
  .action(() => labDown(settings));

program
  .command("status")
  .description("list the hosts and whether they accept SSH connections")
  .action(async () => {
    for (const host of await labStatus(settings)) {
      const state = host.running ? (host.ssh ? "up" : "booting") : "dead";
      console.log(`${host.name} ${host.address} ${host.machineId} ${state}`);
    }
  });

program
  .command("kill <name>")
  .description("simulate a power loss of a host")
  .action(async (name: string) => {
    if (!(await labKill(settings, name))) throw new LabError(`${name} is not running`);
  });

program
  .command("on <name>")
  .description("switch a host on again")
  .action(async (name: string) => labOn(settings, await hostNamed(name)));

program
  .command("ssh <name> [words...]")
  .description("run a command on a host")
  .allowUnknownOption()
  .passThroughOptions()
  .action(async (name: string, words: string[]) => {
    const host = await hostNamed(name);
    const done = spawnSync("ssh", ["-F", paths.sshConfig, host.name, ...words], {
      stdio: "inherit",
    });
    process.exitCode = done.status ?? 1;
  });

try {
  await program.parseAsync();
} catch (error) {
  if (!(error instanceof LabError)) throw error;
  say(`lab: ${error.message}`);
  process.exitCode = 2;
}
