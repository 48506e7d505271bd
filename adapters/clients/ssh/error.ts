/** A connection that failed or ended. The message can be shown to users. */
export class SshError extends Error {}

/** A host or jump host dropped the connection before the login, as sshd does above `MaxStartups`. */
export class SshBusy extends SshError {}

/** The host runs, but allows no login. */
export class SshLoginError extends SshError {}

export const NO_SSH = "the program ssh is not in PATH; install the OpenSSH client";

/** What ssh or sudo print, and what it means. The first match wins, because later lines are consequences. */
const CAUSES: readonly (readonly [RegExp, string, typeof SshError?])[] = [
  [
    /REVOKED HOST KEY[\s\S]*host key for (\S+) is marked/,
    "$1 presented a revoked host key",
    SshLoginError,
  ],
  [
    /Host key for (\S+) has changed/,
    "$1 presented a host key that differs from those in the known_hosts files",
    SshLoginError,
  ],
  [
    /No \S+ host key is known for (\S+)/,
    "$1 is not in the known_hosts files; log in once with ssh, or verify the output of ssh-keyscan and add it",
    SshLoginError,
  ],
  [
    /Host key verification failed/,
    "the host key of a jump host is not in the known_hosts files; log in to it once with ssh",
    SshLoginError,
  ],
  [
    /Permissions \d+ for '(.*)' are too open[\s\S]*Permission denied/,
    "ssh ignores the key $1 because others can read it; run chmod 600 on it",
  ],
  [
    /Load key "(.*)": [\s\S]*Permission denied/,
    "ssh cannot use $1 as a private key, and no other key was accepted",
  ],
  [
    /(\S+): Permission denied \((.*)\)/,
    "$1 accepted none of the keys (it allows $2); check the user, and add a key with a passphrase to ssh-agent",
    SshLoginError,
  ],
  [/Could not resolve hostname (.*)/, "cannot resolve $1"],
  [/connect to host (\S+) port (\d+): (.*)/, "cannot connect to $1 port $2: $3"],
  [/open failed: administratively prohibited/, "the jump host does not allow forwarding to it"],
  [/open failed: connect failed: (.*)/, "the jump host cannot connect to it: $1"],
  [/timed out during banner exchange/, "no reply from its SSH server"],
  [/Timeout, server (\S+) not responding/, "$1 stopped replying"],
  [/^(?!\S*sh: )(.* line \d+: .*)/m, "invalid configuration of ssh: $1"],
  [
    /sudo.*(password|authentication) is required/,
    "sudo asks for a password; allow this user NOPASSWD, or log in as root",
    SshLoginError,
  ],
  [/^sh: .*exec: ssh: not found/, NO_SSH],
  [/sudo: (command )?not found/, "the user is not root, and the host has no sudo", SshLoginError],
];

/** Explains why ssh failed, from its standard error. */
export function sshFailure(errors: string, otherwise: string): SshError {
  const text = errors.replaceAll("\r", "");
  for (const [pattern, meaning, Failure = SshError] of CAUSES) {
    const found = pattern.exec(text);
    if (found !== null) return new Failure(meaning.replace(/\$(\d)/g, (_, n) => found[n] ?? ""));
  }
  if (/kex_exchange_identification/.test(text)) {
    return new SshBusy("the connection was closed before the login");
  }
  const last = text.trim().split("\n").slice(-2).join("; ").slice(-300);
  const Failure = /host key|known_hosts/.test(last) ? SshLoginError : SshError;
  return new Failure(last === "" ? otherwise : `${otherwise}: ${last.replace(/\p{Cc}/gu, " ")}`);
}
