import { readYaml, YamlError, type YamlNode } from "../models/cloudconfig/index.js";
import { variableOf } from "./etcdsettings.js";
import type { EtcdProcess, HostState } from "./state.js";

type Environment = EtcdProcess["environment"];

/** Returns the text of a file on a host, or undefined if it is missing. */
export const fileOf = ({ files, systemd }: HostState, path: string): string | undefined =>
  files.get(path) ?? systemd.files.get(path);

/** The sections of the file, with the prefix that their keys have as flags. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ["client-transport-security", ""],
  ["peer-transport-security", "peer-"],
]);

/**
 * Reads the YAML or JSON of `--config-file` as variables. They replace all flags and variables of the process, as in etcd.
 *
 * @returns the variables, or the message with which etcd exits
 */
export function readConfigFile(path: string, text: string): Environment | string {
  try {
    const { root, anchors } = readYaml(text);
    const variables: Record<string, string> = { ETCD_CONFIG_FILE: path };
    const read = (map: YamlNode, prefix: string | undefined) => {
      for (const [key, entry] of map.kind === "map" ? map.entries : []) {
        const value = entry.kind === "alias" ? (anchors.get(entry.name) ?? entry) : entry;
        if (key.kind !== "scalar") continue;
        if (value.kind === "scalar")
          variables[variableOf((prefix ?? "") + key.text)] = textOf(value);
        else if (prefix === undefined && SECTIONS.has(key.text))
          read(value, SECTIONS.get(key.text));
      }
    };
    if (root !== null && root.kind !== "map")
      return `${path}:${root.line}: expected a map of settings`;
    if (root !== null) read(root, undefined);
    return variables;
  } catch (error) {
    if (error instanceof YamlError) return `${path}:${error.line}: ${error.message}`;
    throw error;
  }
}

/** etcd reads YAML 1.1, in which `yes` is a boolean. `on` and `off` stay, because they are also modes of `proxy`. */
function textOf({ text, plain }: YamlNode & { readonly kind: "scalar" }): string {
  if (!plain) return text;
  if (/^(?:~|null)$/i.test(text)) return "";
  return text.replace(/^yes$/i, "true").replace(/^no$/i, "false");
}
