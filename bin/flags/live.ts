import { type Command, Option } from "commander";
import type { Credentials, TlsFiles } from "../../adapters/clients/etcd/index.js";
import { FileTooLarge, readInput } from "../../adapters/files/input/index.js";
import type { Diagnostic, Micros, Parsed } from "../../core/kernel/index.js";
import { errorIn, readDuration } from "../../sim/scenario/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { type Ending, EXIT, endWith } from "../terminal/exit.js";

/** An invalid option or file of the user. {@link guarded} prints its message and ends the command with 2. */
export class FlagError extends Error {
  constructor(
    readonly diagnostic: Diagnostic,
    ...more: readonly Diagnostic[]
  ) {
    super([diagnostic, ...more].map((each) => diagnosticText(each)).join("\n"));
  }
}

/** Returns the value and prints its warnings, for a command that has work left after a refusal. @throws FlagError */
export function acceptOrThrow<T>(parsed: Parsed<T>): T {
  if (parsed.ok) {
    for (const warning of parsed.warnings) console.error(diagnosticText(warning));
    return parsed.value;
  }
  const [first, ...more] = parsed.diagnostics;
  if (first === undefined) throw new Error("refused without a reason");
  throw new FlagError(first, ...more);
}

/** Refuses an option's value. @throws FlagError */
export function refuse(
  code: Diagnostic["code"],
  flag: string,
  found: string,
  expected: string,
  advice: string,
): never {
  throw new FlagError(errorIn(flag, found, expected, advice, code));
}

/** Reads `URL[,URL]…`, each without a path. @throws FlagError */
export function readEndpoints(text: string): string[] {
  const endpoints = text.split(",").map((part) => part.trim());
  for (const endpoint of endpoints) {
    const url = URL.canParse(endpoint) ? new URL(endpoint) : null;
    const plain = url !== null && url.pathname === "/" && url.search === "" && url.username === "";
    if (!plain || !/^https?:$/.test(url.protocol)) {
      refuse(
        "E_FLAG",
        "--etcd",
        JSON.stringify(endpoint),
        "http://HOST:PORT or https://HOST:PORT; several are separated by commas",
        "Give the client URLs of the members, such as http://127.0.0.1:2379",
      );
    }
  }
  return endpoints.map((endpoint) => new URL(endpoint).origin);
}

/** Reads a positive duration, such as `30s`, as µs. @throws FlagError */
export function readDurationFlag(flag: string, text: string): Micros {
  const micros = readDuration(text);
  if (micros === null || micros <= 0) {
    refuse("E_FLAG", flag, JSON.stringify(text), "a positive duration", "Write 30s, 5m or 1h30m");
  }
  return micros;
}

/** Reads a whole number from `low` to `high`. @throws FlagError */
export function readCountFlag(flag: string, text: string, low: number, high: number): number {
  const count = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (!(count >= low && count <= high)) {
    const expected = `a whole number from ${low} to ${high}`;
    refuse("E_FLAG", flag, JSON.stringify(text), expected, "See --help");
  }
  return count;
}

/** Reads the file that an option names. @throws FlagError */
export function readFileFlag(flag: string, path: string): Buffer {
  try {
    return readInput(path);
  } catch (error) {
    if (error instanceof FileTooLarge) {
      refuse(
        "E_FILE_TOO_LARGE",
        flag,
        error.found,
        error.expected,
        "Check that this is the right file",
      );
    }
    const found = error instanceof Error ? error.message : String(error);
    return refuse(
      "E_FILE_UNREADABLE",
      flag,
      found,
      "a readable file",
      "Check path and permissions",
    );
  }
}

/** Adds the options that {@link readTls} reads. */
export function tlsOptions(command: Command): Command {
  const file = (name: string, help: string): Option =>
    new Option(`--${name} <file>`, `${help} (PEM)`).env(`ETCDCTL_${name.toUpperCase()}`);
  return command
    .addOption(file("cacert", "certificate authority of etcd's certificate"))
    .addOption(file("cert", "client certificate"))
    .addOption(file("key", "key of the client certificate"));
}

/** Values of the options that {@link tlsOptions} adds. */
export interface TlsFlags {
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
}

const TLS_FLAGS = { cacert: "--cacert", cert: "--cert", key: "--key" };

/** Reads the TLS files. @param names - the names of the options @throws FlagError */
export function readTls(flags: TlsFlags, names = TLS_FLAGS): TlsFiles {
  // A variable that is set but empty names no file.
  const [cacert, cert, key] = [flags.cacert, flags.cert, flags.key].map(
    (path) => path || undefined,
  );
  if ((cert === undefined) !== (key === undefined)) {
    const found = `one of ${names.cert} and ${names.key}`;
    refuse("E_FLAG", names.cert, found, "both or none", "Add the other one");
  }
  return {
    ...(cacert === undefined ? {} : { ca: readFileFlag(names.cacert, cacert) }),
    ...(cert === undefined ? {} : { cert: readFileFlag(names.cert, cert) }),
    ...(key === undefined ? {} : { key: readFileFlag(names.key, key) }),
  };
}

/** Value of the option that {@link loginOption} creates. */
export interface UserFlag {
  readonly user?: string;
}

/** The option `--user` of commands that connect to etcd, as etcdctl has it. */
export function loginOption(): Option {
  return new Option("--user <name[:password]>", "log in to etcd").env("ETCDCTL_USER");
}

/** Explains {@link loginOption} in the help of a command. */
export const LOGIN_HELP = `
Other users of this machine can see a password on the command line. Set ETCDCTL_PASSWORD instead, or
ETCDCTL_USER to name:password.
`;

/** Reads the user to log in as, for the options of etcd's clients. @throws FlagError */
export function readUser({ user }: UserFlag): { readonly user?: Credentials } {
  if (user === undefined || user === "") return {};
  const colon = user.indexOf(":");
  const name = colon < 0 ? user : user.slice(0, colon);
  const password = colon < 0 ? process.env.ETCDCTL_PASSWORD : user.slice(colon + 1);
  if (name === "" || password === undefined) {
    const found = name === "" ? "no name" : `${JSON.stringify(name)} without a password`;
    refuse("E_FLAG", "--user", found, "a name and a password", "Set ETCDCTL_PASSWORD");
  }
  return { user: { name, password } };
}

/** Runs a command. Prints a `FlagError` and turns it into exit code 2. */
export async function guarded(work: () => Promise<Ending>): Promise<void> {
  try {
    endWith(await work());
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    console.error(error.message);
    process.exitCode = EXIT.badInput;
  }
}

/** @throws FlagError */
export function readUrl(flag: string, text: string | undefined): URL | undefined {
  if (!text) return undefined;
  if (/^https?:\/\//i.test(text) && URL.canParse(text)) return new URL(text);
  return refuse("E_FLAG", flag, JSON.stringify(text), "a URL", "Begin it with https:// or http://");
}
