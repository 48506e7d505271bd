/** An `orrery.yaml` that explains itself. */

/** What keeps the check from a verdict. */
export interface Missing {
  /** In one or more lines. */
  readonly why: string;
  /** YAML with words in capitals; "" if no option is known to help. */
  readonly options: string;
  /** The command that adds what is missing, if there is one. */
  readonly next?: { readonly heading: string; readonly line: string };
}

const ABOUT: Readonly<Record<string, string>> = {
  procfile: "How the service starts. A file such as package.json stands for its usual command.",
  compose: "Each container of this file runs on a host of its own.",
  override: "Merged into that file, as docker compose would.",
  without: "Services that are left out.",
  publish: "Ports that the client reaches, although the file does not publish them.",
  env: "Variables. The service gets none of your shell, except PATH.",
  dotenv: "The file with the variables, in place of .env.",
  database: "Databases that Orrery starts from the programs on this machine.",
  prepare: "Runs once before the server.",
  native: "Entries that run as real Linux processes.",
  ports: "Where the client sends its requests.",
  write: "Stores a value. The client replaces {value} by a new text each time.",
  read: "Must show that value again, also after a fault. Other names in braces come from replies.",
  tests: "A visit or a command. Each of its requests that stores something is tried with faults.",
  setup: "Sent first, such as a login. Later requests get the cookies.",
  header: "Sent with each request.",
  "max-writes": "A list with pages or a rate limit leaves room for only so many writes.",
};

const HEAD = "`orrery check` reads this file. Each key is one of its long options.";
const TAIL = `More that you can set:
for: 10m                  # search for longer than two minutes
accept: ["db is killed"]  # known findings, which then fail no check`;

const comment = (text: string): string => text.trimEnd().replace(/^/gm, "# ");

/** @param found - the options as YAML, with each key at the beginning of a line */
export function commentedOptions(found: string, missing?: Missing): string {
  const options = found.split(/^(?=[a-z])/m).map((entry) => {
    const about = ABOUT[entry.slice(0, entry.indexOf(":"))];
    return about === undefined ? entry.trimEnd() : `${comment(about)}\n${entry.trimEnd()}`;
  });
  const how = missing?.next
    ? `\n${missing.next.heading}\n  ${missing.next.line}`
    : missing?.options && "\nReplace the words in capitals, and remove the # before these lines:\n";
  const gap = missing && comment(`MISSING: ${missing.why}${how}${missing.options}`);
  return `${[comment(HEAD), ...options, gap ?? [], comment(TAIL)].flat().join("\n\n")}\n`;
}
