import type {
  DropIn,
  File,
  IgnitionConfig,
  Message,
  Node,
  Owner,
  Resource,
  Storage,
  Unit,
} from "./config.js";
import { DISK_RULES, pathProblem } from "./rules-disks.js";
import { applyRules, ignitionShapes, type Reporter, type Rules } from "./shapes.js";
import { sectionsOf } from "./unit-syntax.js";
import { cleanPath, schemeOf, sourceProblem } from "./url.js";

/** Where Ignition writes units and drop-ins. */
export const UNITS = "/etc/systemd/system";

/** Checks the values of a config as specification 3.`minor` does (config/v3_x/types), in Ignition's words. */
export function validateConfig(config: IgnitionConfig, minor: number): Message[] {
  return applyRules(ignitionShapes(minor), config, RULES, minor);
}

const UNIT_NAME =
  /\.(?:service|socket|device|mount|automount|swap|target|path|timer|snapshot|slice|scope)$/;

const RULES: Rules<number> = {
  ...DISK_RULES,

  Config({ storage = {}, systemd }: IgnitionConfig, { error }) {
    const paths = new Set<string>();
    for (const { name, contents, dropins = [] } of systemd?.units ?? []) {
      if (contents) paths.add(`${UNITS}/${name}`);
      for (const each of dropins) if (each.contents) paths.add(`${UNITS}/${name}.d/${each.name}`);
    }
    for (const list of ["files", "directories", "links"] as const) {
      for (const [i, { path }] of (storage[list] ?? []).entries()) {
        const text = "path conflicts with systemd unit or dropin";
        error(paths.has(path) && text, "storage", list, i, "path");
      }
    }
  },

  Configs: (configs: Lists, report, minor) => requireSources(configs, "merge", report, minor),
  TLS: (tls: Lists, report, minor) => requireSources(tls, "certificateAuthorities", report, minor),
  Resource: checkResource,
  Reference(resource: Resource, report, minor) {
    if (minor > 0) return checkResource(resource, report, minor);
    const { source = "" } = resource;
    const isRequired = report.path.includes("certificateAuthorities");
    if (source !== "" || isRequired) report.error(sourceProblem(source, minor), "source");
  },

  Proxy(proxy: Readonly<Record<string, string>>, { error, warn }) {
    for (const key of ["httpProxy", "httpsProxy"]) {
      const url = proxy[key];
      if (url === undefined) continue;
      const scheme = schemeOf(url);
      if (scheme === null) error("unable to parse url", key);
      else if (!/^https?$/.test(scheme)) error("proxies must be http(s)", key);
      else if (scheme === "http" && key === "httpsProxy") {
        warn("insecure plaintext HTTP proxy specified for HTTPS resources", key);
      }
    }
  },

  HTTPHeader({ name, value }: { name: string; value?: string }, { error }) {
    error(name === "" && "HTTP header name can't be empty", "name");
    error(value === "" && "unable to parse HTTP header", "value");
  },

  Verification({ hash }: { hash?: string }, { error }, minor) {
    if (hash === undefined) return;
    const [, name, sum] = /^([^-]*)-(.*)$/s.exec(hash) ?? [];
    const digits = name === "sha512" ? 128 : name === "sha256" && minor > 0 ? 64 : 0;
    if (sum === undefined) error("malformed hash specifier", "hash");
    else if (digits === 0) error("unrecognized hash function", "hash");
    else error(sum.length !== digits && "incorrect size for hash sum", "hash");
  },

  Storage(storage: Storage, report, minor) {
    checkLinks(storage, report, minor);
    for (const [i, { device, wipeFilesystem }] of (storage.filesystems ?? []).entries()) {
      const disk = storage.disks?.findLast((each) => each.device === device);
      const problem = disk?.partitions?.length
        ? "filesystem overwrites partitioned device"
        : disk?.wipeTable === true &&
          !wipeFilesystem &&
          "device matches disk with wipeTable enabled; filesystem will be wiped";
      report.warn(problem, "filesystems", i, "device");
    }
  },

  Directory: checkNode,
  Link: checkNode,
  File(file: File, report, minor) {
    checkNode(file, report, minor);
    if (file.overwrite && file.contents?.source === undefined) {
      report.error("overwrite must be false if source is unspecified", "overwrite");
    }
  },

  Owner({ id, name }: Owner, { error }) {
    if (id !== undefined && name) error("cannot set both id and name");
  },

  Systemd({ units = [] }: { units?: readonly Unit[] }, { warn }) {
    const byName = new Map(units.map((unit) => [unit.name, unit]));
    for (const [i, { name, enabled }] of units.entries()) {
      const template = name.replace(/^(.+?)@.+\.service$/, "$1@.service");
      if (!enabled || template === name || !lacksInstall(byName.get(template)?.contents)) continue;
      const text = `template unit "${template}" for "${name}" doesn't have Install section`;
      warn(text, "units", i, "contents");
    }
  },

  Unit({ name, contents, enabled }: Unit, report) {
    report.error(!UNIT_NAME.test(name) && "invalid systemd unit extension", "name");
    checkSyntax(contents, report);
    if (!enabled || !lacksInstall(contents)) return;
    const text = `unit ${JSON.stringify(name)} is enabled, but has no install section so enable does nothing`;
    report.warn(text, "contents");
  },

  Dropin({ name, contents }: DropIn, report) {
    checkSyntax(contents, report);
    report.error(!name.endsWith(".conf") && "invalid systemd drop-in extension", "name");
  },
};

type Lists = Readonly<Record<string, readonly Resource[]>>;

function requireSources(lists: Lists, key: string, { error }: Reporter, minor: number): void {
  if (minor === 0) return;
  for (const [i, { source }] of (lists[key] ?? []).entries()) {
    error(source ? sourceProblem(source, minor) : "source is required", key, i);
  }
}

function checkResource(resource: Resource, { error }: Reporter, minor: number): void {
  const { compression, source, verification, httpHeaders = [] } = resource;
  if (compression && compression !== "gzip") error("invalid compression method", "compression");
  if (verification?.hash !== undefined && source === undefined) {
    error("source must be specified if verification is specified", "verification", "hash");
  }
  if (source) error(sourceProblem(source, minor), "source");
  if (httpHeaders.length === 0) return;
  const scheme = source ? schemeOf(source) : null;
  if (scheme === null) error("unable to parse url", "httpHeaders");
  else if (!/^https?$/.test(scheme)) {
    error("cannot use HTTP headers with this source scheme", "httpHeaders");
  }
}

function checkNode({ path, mode = 0 }: Node, { error, warn }: Reporter, minor: number): void {
  error(pathProblem(path), "path");
  error((mode < 0 || mode > 0o7777) && "illegal file mode", "mode");
  if (minor < 6 && (mode & 0o7000) !== 0) {
    const where = "spec versions older than 3.6.0";
    warn(`setuid/setgid/sticky bits are not supported or functional in ${where}`, "mode");
  }
}

function checkLinks(storage: Storage, { error, warn }: Reporter, minor: number): void {
  const { links = [], directories = [], files = [] } = storage;
  const checkBelow = ({ path }: Node, noun: string, list: string, i: number) => {
    for (const link of links) {
      error(path.startsWith(`${link.path}/`) && `${noun} path includes link in config`, list, i);
    }
  };
  for (const [i, each] of directories.entries()) checkBelow(each, "directory", "directories", i);
  for (const [i, each] of files.entries()) checkBelow(each, "file", "files", i);
  for (const [i, link] of links.entries()) {
    checkBelow(link, "link", "links", i);
    const { target = "", hard, path } = link;
    if (target === "" && minor >= 3) {
      error("link target is required", "links", i, "target");
      continue;
    }
    if (!hard) continue;
    const absolute = cleanPath(target.startsWith("/") ? target : `${path}/${target}`);
    const isDirectory = directories.some((each) => each.path === absolute);
    error(isDirectory && "hard link target is a directory", "links", i);
    for (const owner of ["user", "group"] as const) {
      for (const key of ["id", "name"] as const) {
        const isSet = link[owner]?.[key] !== undefined;
        warn(isSet && "user/group ignored for hard link", "links", i, owner, key);
      }
    }
  }
}

function checkSyntax(contents: string | undefined, { error }: Reporter): void {
  const sections = sectionsOf(contents ?? "");
  if (typeof sections === "string") error(`invalid unit content: ${sections}`, "contents");
}

function lacksInstall(contents: string | undefined): boolean {
  if (!contents) return false;
  const sections = sectionsOf(contents);
  return typeof sections !== "string" && !sections.has("Install");
}
