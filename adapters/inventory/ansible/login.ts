/** How Ansible's connection plugin `ssh` reaches a host. The rules are those of plugins/connection/ssh.py in ansible-core 2.19. */
import { basename } from "node:path";
import { readDestination, type SshDestination, type SshRoute } from "../../clients/ssh/index.js";
import { type Access, splitTarget } from "../access.js";
import { type Setting, settingsOf } from "./ssh-arguments.js";

/** The value of a variable; or the kind of a value that is no text, such as "a map". Undefined if the variable is not set. */
export type Lookup = (variable: string) => string | { readonly kind: string } | undefined;

/** The variables of each option. The first that is set wins, whether it is the host's or a group's. */
const VARIABLES = {
  address: ["ansible_ssh_host", "ansible_host"],
  port: ["ansible_ssh_port", "ansible_port"],
  user: ["ansible_ssh_user", "ansible_user"],
  key: ["ansible_ssh_private_key_file", "ansible_private_key_file"],
  program: ["ansible_ssh_executable"],
  connection: ["ansible_connection"],
} as const;

/** A variable leaves open which machine Ansible reaches. */
class Obstacle extends Error {}

type Login = Omit<Access, "groups">;

export function loginOf(name: string, lookup: Lookup): Login {
  const target = splitTarget(name);
  const connection = lookup(VARIABLES.connection[0]) ?? "";
  if (typeof connection !== "string")
    return { ...target, obstacle: `${connection.kind} in ansible_connection` };
  try {
    return { ...sshLoginOf(target, lookup), connection };
  } catch (error) {
    if (!(error instanceof Obstacle)) throw error;
    return { ...target, connection, obstacle: error.message };
  }
}

function sshLoginOf(target: Login, lookup: Lookup): Login {
  const text = (variables: readonly string[]): string => {
    const variable = variables.find((each) => lookup(each) !== undefined);
    const value = variable === undefined ? "" : (lookup(variable) ?? "");
    if (typeof value !== "string") throw new Obstacle(`${value.kind} in ${variable}`);
    if (/\{[{%]/.test(value)) throw new Obstacle(`a template in ${variable}`);
    return value;
  };
  const added = (variable: string): Setting[] => {
    const settings = settingsOf(text([variable]));
    if (typeof settings === "string") throw new Obstacle(`${settings} in ${variable}`);
    return settings;
  };
  if (basename(text(VARIABLES.program) || "ssh") !== "ssh")
    throw new Obstacle("another program than ssh in ansible_ssh_executable");
  // As on Ansible's command line, where the first value of a keyword wins.
  const settings: Setting[] = [
    ...added("ansible_ssh_args"),
    ["port", text(VARIABLES.port) || target.port],
    ["user", text(VARIABLES.user) || target.user],
    ["identityfile", keyOf(lookup)],
    ...added("ansible_ssh_common_args"),
    ...added("ansible_ssh_extra_args"),
  ];
  const given = settings.filter(([, value]) => value !== "");
  const first = (keyword: string): string =>
    given.find(([each]) => each === keyword)?.[1].replace(/^"(.*)"$/, "$1") ?? "";
  const route = routeOf(given);
  return {
    address: text(VARIABLES.address) || target.address,
    user: first("user"),
    port: first("port"),
    ...(route !== undefined && { route }),
  };
}

/** A key that cannot be named is left out. The login may then fail, but it cannot reach another machine. */
function keyOf(lookup: Lookup): string {
  const path = VARIABLES.key.map(lookup).find((each) => each !== undefined);
  return typeof path === "string" && /^[^{"]+$/.test(path) ? `"${path}"` : "";
}

const isProxy = ([keyword]: Setting): boolean => /^proxy(?:jump|command)$/.test(keyword);

/** Orrery shares connections in its own way, and always checks the host's key. */
const isReplaced = ([keyword, value]: Setting): boolean =>
  /^(?:control\w+|stricthostkeychecking|port|user|config)$/.test(keyword) ||
  (keyword === "userknownhostsfile" && value === "/dev/null");

function routeOf(all: readonly Setting[]): SshRoute | undefined {
  // Unlike with keywords, the last -F wins.
  const config = all.findLast(([keyword]) => keyword === "config")?.[1];
  const proxy = all.find(isProxy);
  const hasJump = proxy?.[0] === "proxyjump" && proxy[1] !== "none";
  const settings = all
    .filter((each) => (isProxy(each) ? each === proxy && !hasJump : !isReplaced(each)))
    .map(([keyword, value]) => `${keyword}=${value}`);
  const route = {
    ...(config !== undefined && { config }),
    ...(proxy !== undefined && { jump: hasJump ? proxy[1].split(",").map(jumpHostOf) : [] }),
    ...(settings.length > 0 && { settings }),
  };
  return Object.keys(route).length === 0 ? undefined : route;
}

function jumpHostOf(text: string): SshDestination {
  const hop = readDestination(text);
  if (hop === null) throw new Obstacle("a jump host that is not [USER@]HOST[:PORT]");
  return hop;
}
