/**
 * The containers of a user's own systemd. It starts at boot only if the user lingers (loginctl(1)). A host here has one systemd, so
 * these services join those of root, under their own names.
 */
import { posix } from "node:path";
import type { FirstBoot } from "../../../core/models/ignition/index.js";

/** A service of a user, from a rootless quadlet or a unit file. */
export interface UserService {
  /** The file that defines it. */
  readonly path: string;
  readonly unit: string;
  readonly text: string;
  /** Relative to a folder of units. */
  readonly links: readonly string[];
}

type Hindrance = "no-linger" | "privileged-port";

/** Why the service of a user does not run at boot, on a real host either. */
export const HINDRANCES: Readonly<Record<Hindrance, readonly [expected: string, advice: string]>> =
  {
    "no-linger": [
      "a user who lingers",
      "Nothing runs it before a login. Add an empty file /var/lib/systemd/linger/USER.",
    ],
    "privileged-port": [
      "ports that a user may publish",
      "It cannot start. Publish a port from 1024 on, or lower net.ipv4.ip_unprivileged_port_start.",
    ],
  };

const LINGER = "/var/lib/systemd/linger/";
const OF_HOME = /^((?:\/var)?\/home\/([^/]+))\//;
const USER_UNIT = /(?:\/\.config|^\/etc)\/systemd\/user\/[^/]+\.service$/;
/** Only the system's manager has these, so a user's service that they want never starts. */
const OF_SYSTEM = /^(?:multi-user|graphical)\.target\./;

/** The unit files of users that run Podman. */
export function userUnitsOf({ files, links }: FirstBoot): UserService[] {
  return Object.entries(files)
    .filter(([path, text]) => USER_UNIT.test(path) && /\bpodman\b/.test(text))
    .map(([path, text]) => {
      const { dir, base: unit } = posix.parse(path);
      const own = Object.keys(links).filter(
        (link) => link.startsWith(`${dir}/`) && link.endsWith(`/${unit}`),
      );
      return { path, unit, text, links: own.map((link) => posix.relative(dir, link)) };
    });
}

/** A file below /etc names its user by number, or is for all users. Then any user who lingers counts. */
function lingers({ files }: FirstBoot, user: string | undefined): boolean {
  return Object.entries(files).some(
    ([path, text]) =>
      (user === undefined ? path.startsWith(LINGER) : path === LINGER + user) ||
      /\bloginctl +enable-linger\b/.test(text),
  );
}

function firstOpenPort({ files }: FirstBoot): number {
  const settings = Object.values(files).map(
    (text) => /ip_unprivileged_port_start *= *(\d+)/.exec(text)?.[1],
  );
  return Number(settings.findLast(Boolean) ?? 1024);
}

/** Null if it can run. */
export function hindranceOf({ path, text }: UserService, firstBoot: FirstBoot): Hindrance | null {
  if (!lingers(firstBoot, OF_HOME.exec(path)?.[2])) return "no-linger";
  const published = [...text.matchAll(/ (?:--publish|-p)[ =](?:\S+:)?(\d+):\d+/g)];
  return published.some(([, port]) => Number(port) < firstOpenPort(firstBoot))
    ? "privileged-port"
    : null;
}

/** The same service for the system's manager. */
export function asSystemService(service: UserService): UserService {
  const [, home = "/var/home/core"] = OF_HOME.exec(service.path) ?? [];
  const folders: Readonly<Record<string, string>> = {
    "%h": home,
    "%E": `${home}/.config`,
    "%S": `${home}/.local/state`,
    "%C": `${home}/.cache`,
  };
  return {
    ...service,
    text: service.text.replace(/%[%hESC]/g, (specifier) => folders[specifier] ?? specifier),
    links: service.links
      .filter((link) => !OF_SYSTEM.test(link))
      .map((link) => link.replace(/^default\.target\./, "multi-user.target.")),
  };
}
