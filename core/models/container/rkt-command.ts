import { imageReference } from "./image.js";

/** A parsed command line of rkt. */
export type RktCommand =
  | {
      readonly command: "run";
      readonly image: string;
      /** Ports of the host that are forwarded to the pod (`--port=NAME:PORT`). */
      readonly ports: readonly number[];
      readonly hostNetwork: boolean;
      /** Program and arguments that replace those of the image (`--exec`). Absent without one. */
      readonly argv?: readonly string[];
    }
  | { readonly command: "fetch"; readonly image: string }
  | { readonly command: "gc" }
  /** `list`, `status`, `image …`, `rm`, `stop`, which have no modelled effect. */
  | { readonly command: "look" };

/** Flags that are followed by their value. All others have it after `=`, or take none. */
const VALUED = new Set(
  "dns dns-search exec hostname insecure-options memory cpu mount name net port set-env set-env-file stage1-name stage1-path trust-keys-from-https uuid-file-save uuid-file volume user group dir grace-period".split(
    " ",
  ),
);

const LOOKS = new Set(
  "list status image rm stop version config cat-manifest metadata-service trust".split(" "),
);

/**
 * Parses the arguments of rkt (rkt 1.x), without `rkt` itself. Returns null if rkt rejects them.
 */
export function parseRkt(args: readonly string[]): RktCommand | null {
  const { flags, rest } = readFlags(args);
  const [command, image] = rest;
  if (command === "gc") return { command: "gc" };
  if (command !== undefined && LOOKS.has(command)) return { command: "look" };
  if (image === undefined) return null;
  if (command === "fetch") return { command: "fetch", image: imageReference(image) };
  if (command !== "run") return null;
  const ports = (flags.get("port") ?? []).flatMap((text) => {
    const port = Number(text.split(":").at(-1));
    return Number.isInteger(port) && port > 0 ? [port] : [];
  });
  const hostNetwork = flags.get("net")?.at(-1) === "host";
  const exec = flags.get("exec")?.at(-1);
  const given = exec === undefined ? {} : { argv: [exec, ...appArguments(args)] };
  return { command: "run", image: imageReference(image), ports, hostNetwork, ...given };
}

/**
 * Splits arguments into flags and the rest. Flags may appear anywhere before `--`, which begins the
 * app's arguments.
 */
function readFlags(args: readonly string[]): {
  readonly flags: ReadonlyMap<string, readonly string[]>;
  readonly rest: readonly string[];
} {
  const flags = new Map<string, string[]>();
  const rest: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? "";
    if (arg === "--" || arg === "---") break;
    if (!arg.startsWith("--")) {
      rest.push(arg);
      continue;
    }
    const equals = arg.indexOf("=");
    const name = equals < 0 ? arg.slice(2) : arg.slice(2, equals);
    const value =
      equals >= 0 ? arg.slice(equals + 1) : VALUED.has(name) ? (args[++at] ?? "") : "true";
    flags.set(name, [...(flags.get(name) ?? []), value]);
  }
  return { flags, rest };
}

/** Returns the arguments of the first app, which follow `--` and end at `---`. */
function appArguments(args: readonly string[]): readonly string[] {
  const from = args.indexOf("--");
  if (from < 0) return [];
  const rest = args.slice(from + 1);
  const to = rest.indexOf("---");
  return to < 0 ? rest : rest.slice(0, to);
}
