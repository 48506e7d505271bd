import { basename, dirname } from "node:path";
import {
  type IgnitionConfig,
  type KeyPath,
  UNITS,
  UNKNOWN_CONTENTS,
} from "../../core/models/ignition/index.js";

/**
 * Finds files of a config that a unit runs, but that the kernel would not execute. These are guesses, because anything on the
 * host may change a file first.
 *
 * @param files - texts by path, as Ignition leaves them
 */
export function unrunnableScripts(
  { storage }: IgnitionConfig,
  files: Readonly<Record<string, string>>,
): { readonly at: KeyPath; readonly message: string }[] {
  const runners = new Map<string, string>();
  for (const [path, text] of Object.entries(files)) {
    if (!path.startsWith(`${UNITS}/`)) continue;
    for (const [, program = ""] of text.matchAll(/^[ \t]*Exec\w+=[-@:+! "]*(\/[^\s"]+)/gm))
      runners.set(program, path.slice(UNITS.length + 1));
  }
  const chmods = Object.values(files).flatMap((text) => text.match(/\bchmod\b.*/g) ?? []);
  return (storage?.files ?? []).flatMap(({ path, mode = 0o644, contents }, i) => {
    const unit = runners.get(path);
    if (unit === undefined || contents?.source === undefined) return [];
    const at = ["storage", "files", i, "path"];
    const lacks = (what: string, advice: string) => [
      { at, message: `found ${path} without ${what}, so ${unit} cannot run it. ${advice}` },
    ];
    const isChanged = chmods.some((line) =>
      [basename(path), dirname(path), "$"].some((part) => line.includes(part)),
    );
    if ((mode & 0o111) === 0 && !isChanged) return lacks("an execute bit", "Write mode: 0755.");
    const text =
      files[path] ?? files[path.replace("/usr/local/", "/var/usrlocal/")] ?? UNKNOWN_CONTENTS;
    if (text === UNKNOWN_CONTENTS || /^(?:#!|.ELF)/.test(text)) return [];
    return lacks("#! at its start", "Begin it with a line such as #!/bin/bash.");
  });
}
