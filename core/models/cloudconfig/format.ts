/** A text that coreos-cloudinit doesn't apply, although it is close to one that it does. */
export interface OtherFormat {
  /** The format, such as `a Butane config`. */
  readonly found: string;
  readonly line: number;
  /** What happens, and what to do. */
  readonly advice: string;
}

const BUTANE = "a Butane config";
const OLD_IGNITION = "an Ignition config before specification 3";
const CONTAINER_LINUX = "a Container Linux Config";
const NOT_READ =
  "Orrery applies cloud-configs, scripts, Butane configs, and Ignition configs from 3.0 on.";
const NOT_APPLIED = "coreos-cloudinit doesn't recognize the file and applies nothing.";

const ADVICE: Readonly<Record<string, string>> = {
  [BUTANE]: `${NOT_APPLIED} Check it with orrery lint --as butane.`,
  [OLD_IGNITION]:
    "Orrery reads 3.0 and later. Convert it with ign-converter (github.com/coreos/ign-converter).",
  [CONTAINER_LINUX]:
    "Orrery reads its successor, Butane, which begins with variant: and version:. Port it to that, or convert it with ct, the Config Transpiler, and then with ign-converter.",
};

/** Names a text in one of Container Linux's formats, which Butane and today's Ignition refuse. Null for all others. */
export function formerFormat(text: string): OtherFormat | null {
  const format = foreignFormat(text);
  return format?.found === OLD_IGNITION || format?.found === CONTAINER_LINUX ? format : null;
}

/** Names the format of a configuration for other tools: Ignition, Butane, cloud-init and others. */
export function foreignFormat(text: string): OtherFormat | null {
  const found = foreignName(text.replace(/^\uFEFF/, ""));
  return found === null ? null : { found, line: 1, advice: ADVICE[found] ?? NOT_READ };
}

/**
 * Names what a text is if coreos-cloudinit doesn't apply it: a file for another tool, or a
 * cloud-config whose first line isn't exactly `#cloud-config`. Null if it can be applied or is neither.
 */
export function otherFormat(text: string): OtherFormat | null {
  return foreignFormat(text) ?? firstLineProblem(text);
}

const CONTAINER_LINUX_SECTION =
  /^(?:systemd|storage|networkd|passwd|locksmith|etcd)\s*:\s*\n(?:\s*#.*\n)*\s+(?:units|files|filesystems|disks|directories|links|users|reboot_strategy|\w+_urls)\s*:/m;

function foreignName(text: string): string | null {
  const key = (pattern: string) => new RegExp(`^["']?(?:${pattern})["']?\\s*:`, "m").test(text);
  if (/^\s*\{/.test(text)) {
    if (/"ignition(?:Version)?"\s*:/.test(text)) {
      const isOld = /"version"\s*:\s*"2\.\d|"ignitionVersion"/.test(text);
      return isOld ? OLD_IGNITION : "an Ignition config";
    }
    return /"kind"\s*:\s*"[A-Z]/.test(text) && /"apiVersion"/.test(text)
      ? "a Kubernetes manifest"
      : null;
  }
  if (/^\s*(?:#cloud-config|#!)/.test(text)) return null;
  if (/^variant\s*:\s*["']?[a-z]+/m.test(text) && key("version")) return BUTANE;
  if (key("ignition") && key("systemd|storage|passwd|networkd"))
    return "an Ignition config in YAML";
  if (key("apiVersion") && key("kind")) return "a Kubernetes manifest";
  if (key("services") && /^ {2,4}\S+:\s*\n\s+(?:image|build)\s*:/m.test(text)) {
    return "a Docker Compose file";
  }
  if (!key("variant|version") && CONTAINER_LINUX_SECTION.test(text)) return CONTAINER_LINUX;
  if (/^Content-Type:\s*multipart\//im.test(text) || /^MIME-Version:/im.test(text)) {
    return "a MIME archive of cloud-init";
  }
  const header =
    /^#(?:include|include-once|cloud-boothook|upstart-job|part-handler|cloud-config-archive|cloud-config-jsonp)\b/;
  if (header.test(text)) return "a format of cloud-init that coreos-cloudinit doesn't have";
  return /^## template:/.test(text) ? "a template of cloud-init" : null;
}

/** Why a text that looks like a cloud-config or a script isn't recognized as one. */
function firstLineProblem(text: string): OtherFormat | null {
  if (/^\uFEFF\s*#(?:!|cloud-config)/.test(text)) {
    const advice = `${NOT_APPLIED} Save it as UTF-8 without a byte-order mark.`;
    return { found: "a byte-order mark before the first line", line: 1, advice };
  }
  const lines = text.split("\n", 20);
  const [first = ""] = lines;
  if (first.trimEnd() === "#cloud-config" || first.startsWith("#!")) return null;
  const later = lines.findIndex((line) => /^\s*(?:#cloud-config\s*$|#!\s*\/)/.test(line));
  const above = lines.slice(0, Math.max(0, later));
  if (later >= 0 && above.every((line) => /^\s*(?:#|---|```|$)/.test(line))) {
    const found = `${(lines[later] ?? "").trim()} in line ${later + 1} or behind spaces`;
    const advice = `${NOT_APPLIED} Move it to the beginning of the first line.`;
    return { found, line: later + 1, advice };
  }
  if (/^#cloud-config\s*\r/.test(first) && !text.includes("\n")) {
    const advice = `${NOT_APPLIED} Save it with Unix line endings.`;
    return { found: "lines that end with a carriage return only", line: 1, advice };
  }
  if (/^\s*#\s*cloud[-_ ]?config/i.test(first)) {
    const advice = `${NOT_APPLIED} Write exactly #cloud-config.`;
    return { found: JSON.stringify(first.trim()), line: 1, advice };
  }
  if (/^(?:coreos|write_files|ssh_authorized_keys|hostname|users)\s*:/m.test(text)) {
    const advice = `${NOT_APPLIED} Add #cloud-config as the first line.`;
    return { found: "a cloud-config without its first line", line: 1, advice };
  }
  return null;
}
