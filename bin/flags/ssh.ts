import { execFileSync } from "node:child_process";
import type { Command } from "commander";
import { type OpenSshOptions, readDestination } from "../../adapters/clients/ssh/index.js";
import { readFileFlag, refuse } from "./live.js";

/** Values of the options that {@link sshOptions} adds. */
export interface SshFlags {
  readonly sshConfig?: string;
  readonly sshUser?: string;
  readonly jump?: string;
  readonly identity?: string;
  readonly knownHosts?: string;
}

/** Adds the options that {@link readSsh} reads. `--user` is not among them: it is the user of etcd. */
export function sshOptions(command: Command): Command {
  return command
    .option("--ssh-config <file>", "configuration of ssh (default: ~/.ssh/config)")
    .option("--ssh-user <name>", "SSH user of hosts that name none (default: as for ssh)")
    .option("--jump <hosts>", "jump hosts, as [USER@]HOST[:PORT], separated by commas")
    .option("--identity <file>", "SSH private key (default: as for ssh)")
    .option("--known-hosts <file>", "SSH host keys (default: as for ssh)");
}

/** From this number of hosts on, the processor time of a login matters. */
const MANY_HOSTS = 50;

/** Reads the options for `OpenSshShell`. @param hosts - how many are to be reached @throws FlagError */
export function readSsh(flags: SshFlags, hosts = 1): OpenSshOptions {
  const { sshConfig: config, sshUser: user, identity, knownHosts } = flags;
  if (config !== undefined) readFileFlag("--ssh-config", config);
  if (knownHosts !== undefined) readFileFlag("--known-hosts", knownHosts);
  if (identity !== undefined) checkIdentity(readFileFlag("--identity", identity));
  if (user !== undefined && readDestination(`${user}@host`) === null) {
    refuse("E_FLAG", "--ssh-user", JSON.stringify(user), "a user name", "Write it as core");
  }
  const jump = flags.jump?.split(",").map((text) => {
    const advice = "Write it as admin@bastion.example.com";
    const hop = readDestination(text.trim());
    return hop ?? refuse("E_FLAG", "--jump", JSON.stringify(text), "[USER@]HOST[:PORT]", advice);
  });
  const kexAlgorithms = hosts < MANY_HOSTS ? undefined : cheapKexFirst(config);
  return {
    ...(config === undefined ? {} : { config }),
    ...(user === undefined ? {} : { user }),
    ...(jump === undefined ? {} : { jump }),
    ...(identity === undefined ? {} : { identity }),
    ...(knownHosts === undefined ? {} : { knownHosts }),
    ...(kexAlgorithms === undefined ? {} : { kexAlgorithms }),
  };
}

/**
 * OpenSSH 9 prefers sntrup761, which costs the client about ten times as much as the rest of a login.
 * Returns the configured methods with that one last, or undefined if it is not the first.
 */
function cheapKexFirst(config: string | undefined): string | undefined {
  try {
    const args = [...(config === undefined ? [] : ["-F", config]), "-G", "host.invalid"];
    const settings = execFileSync("ssh", args, { encoding: "utf8", stdio: "pipe", timeout: 5_000 });
    const [, costly, rest] = /^kexalgorithms ((?:sntrup[^,\n]*,)+)(.+)$/m.exec(settings) ?? [];
    return costly === undefined ? undefined : `${rest},${costly.slice(0, -1)}`;
  } catch {
    // The first login reports what is wrong with ssh or its configuration.
    return undefined;
  }
}

/** With an agent, a public key or a key with a passphrase selects one of the agent's keys. */
function checkIdentity(key: Buffer): void {
  if ((process.env.SSH_AUTH_SOCK ?? "") !== "") return;
  const text = key.toString("latin1");
  if (/^(ssh|ecdsa|sk)-\S+ AAAA/.test(text)) {
    refuse("E_FLAG", "--identity", "a public key", "a private key", "Name the file without .pub");
  }
  if (isLocked(text)) {
    const advice = "Add it to an agent with ssh-add";
    refuse("E_FLAG", "--identity", "a key with a passphrase", "a key without one", advice);
  }
}

/** True if a private key needs a passphrase. PEM files say so; OpenSSH's own format names a cipher. */
function isLocked(text: string): boolean {
  if (text.includes("ENCRYPTED")) return true;
  const [, base64] = /BEGIN OPENSSH PRIVATE KEY-----([^-]*)-----END/.exec(text) ?? [];
  if (base64 === undefined) return false;
  const cipher = "openssh-key-v1\0".length + 4;
  return Buffer.from(base64, "base64").toString("latin1", cipher, cipher + 4) !== "none";
}
