/** The unit that `cluster().daemon(…)` writes. A run needs no systemd for exactly this form, so it is also read here. */

/** How the process of a daemon starts. */
export interface DaemonUnit {
  readonly program: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly restart: "always" | "on-failure" | "no";
}

/** A word of a unit file. */
export const quoted = (word: string): string => JSON.stringify(word).replaceAll("%", "%%");

const unquoted = (word: string): string => JSON.parse(word.replaceAll("%%", "%"));

const QUOTED = /"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-f]{4})*"/gu;

export function writeDaemonUnit({ program, args, environment, restart }: DaemonUnit): string {
  const words = args.map((word) => quoted(word).replaceAll("$", "$$$$"));
  return [
    "[Service]",
    `ExecStart=${[`/opt/bin/${program}`, ...words].join(" ")}`,
    ...Object.entries(environment).map((entry) => `Environment=${quoted(entry.join("="))}`),
    `Restart=${restart}`,
    "StartLimitInterval=0",
    "",
  ].join("\n");
}

/** Begins the unit of a minimal image, which has none of the usual targets. */
export const ONLY_UNIT_HEAD =
  "[Unit]\nDefaultDependencies=no\nConflicts=shutdown.target\nBefore=shutdown.target\n";

/** The text of a daemon's unit in a minimal image. */
export const writeOnlyUnit = (unit: DaemonUnit): string => ONLY_UNIT_HEAD + writeDaemonUnit(unit);

/** Null unless `writeOnlyUnit` writes exactly this text. */
export function readOnlyUnit(text: string): DaemonUnit | null {
  const [, program, command = ""] = /^ExecStart=\/opt\/bin\/(\S+)(.*)$/m.exec(text) ?? [];
  const restart = (["always", "on-failure", "no"] as const).find((policy) =>
    text.includes(`\nRestart=${policy}\n`),
  );
  if (program === undefined || restart === undefined) return null;
  const wordsIn = (line: string): string[] => (line.match(QUOTED) ?? []).map(unquoted);
  const variables = (text.match(/^Environment=.*$/gm) ?? []).flatMap(wordsIn).map((entry) => {
    const equals = entry.indexOf("=");
    return [entry.slice(0, equals), entry.slice(equals + 1)];
  });
  const args = wordsIn(command.replaceAll("$$", "$"));
  const unit = { program, args, environment: Object.fromEntries(variables), restart };
  return writeOnlyUnit(unit) === text ? unit : null;
}
