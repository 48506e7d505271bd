/** Gives package syscall the names that it has on Linux, from the user's own Go, so that programs for Linux compile. */
import { declaredIn, refusing } from "./source.js";

/** Go invents the values of these constants for WebAssembly, and leaves these types nearly empty. */
const INVENTED =
  /^(\t)((?:SIG|O_|F_|AF_|SOCK_|SO_|SYS_)\w+)|^(type )(SysProcAttr|Rusage|Iovec)\b/gm;

/** Frees the names in a file for WebAssembly that should have their meaning of Linux. */
export function withoutInvented(text: string, ofLinux: ReadonlySet<string>): string {
  return text.replace(
    INVENTED,
    (all, tab?: string, constant?: string, keyword?: string, type?: string) =>
      ofLinux.has(constant ?? type ?? "") ? `${tab ?? keyword}_` : all,
  );
}

/**
 * Returns a file with the constants, types and functions of Linux that are not `taken`. Each function reports its name, and returns ENOSYS.
 *
 * @param linux - the text of all files of the package for linux/amd64
 */
export function linuxNames(linux: string, taken: ReadonlySet<string>): string {
  const missing = (pattern: RegExp, text = linux): RegExpExecArray[] =>
    [...text.matchAll(pattern)].filter(([, name = ""]) => !taken.has(name));
  const groups = (linux.match(/^const \(\n[\s\S]*?^\)/gm) ?? []).join("\n");
  const constants = missing(/^\t([A-Z]\w*) += (?:Errno\(|Signal\()?-?\d\w*\)?/gm, groups);
  const types = missing(/^type ([A-Z]\w*) (?:struct \{\n[\s\S]*?^\}|\w+$)/gm);
  const functions = missing(/^func ([A-Z]\w*)\(.*?(?= \{)/gm);
  const table = (name: string): string =>
    new RegExp(`^var ${name} = ([\\s\\S]*?^\\})`, "m").exec(linux)?.[1] ?? "";
  const calls = declaredIn(groups).filter((name) => name.startsWith("SYS_"));
  return [
    "package syscall",
    ...constants.map(([line]) => `const ${line}`),
    ...types.map(([declaration]) => declaration),
    ...functions.map(([head, name]) => refusing(head, `OrreryRefuse("syscall.${name}")`)),
    `var linuxErrors = ${table("errors")}`,
    `var linuxSignals = ${table("signals")}`,
    `var linuxCalls = [...]string{${calls.map((name) => `${name}: "${name.slice(4).toLowerCase()}"`)}}`,
    "",
  ].join("\n");
}
