/** The arguments that Ansible adds to `ssh`, such as `ansible_ssh_common_args`. */

/** A keyword of ssh_config(5) in lower case, with its value. `config` stands for `-F`, which has no keyword. */
export type Setting = readonly [keyword: string, value: string];

const QUOTED_PART = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/gs;
const WORD = new RegExp(`(?:${QUOTED_PART.source}|[^\\s'"\\\\])+`, "gs");

/** Splits a text as Python's `shlex.split` does. Null if a quote is not closed. */
export function shlexWords(text: string): string[] | null {
  if (text.replace(WORD, "").trim() !== "") return null;
  const unquote = (_: string, single?: string, double?: string, escaped = ""): string =>
    single ?? double?.replace(/\\(["\\])/g, "$1") ?? escaped;
  return (text.match(WORD) ?? []).map((word) => word.replace(QUOTED_PART, unquote));
}

/** The flags of ssh(1) that take a value, with the keywords that mean the same. */
const KEYWORDS: Readonly<Record<string, string>> = {
  B: "bindinterface",
  b: "bindaddress",
  c: "ciphers",
  F: "config",
  I: "pkcs11provider",
  i: "identityfile",
  J: "proxyjump",
  l: "user",
  m: "macs",
  P: "tag",
  p: "port",
};

const FAMILIES: Readonly<Record<string, string>> = { "-4": "inet", "-6": "inet6" };

/** Compression, forwarding, terminals and verbosity change neither the machine nor the login. */
const HARMLESS_FLAGS = /^-[ACaqTtvXxY]+$/;

/**
 * Reads arguments of ssh as settings, in their order.
 *
 * @returns a text, if they cannot be passed on. It names the flag and never a value, which may be a secret
 */
export function settingsOf(text: string): Setting[] | string {
  const words = shlexWords(text);
  if (words === null) return "a quote that is not closed";
  const settings: Setting[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const family = FAMILIES[word];
    if (family !== undefined) settings.push(["addressfamily", family]);
    if (family !== undefined || HARMLESS_FLAGS.test(word)) continue;
    const [, flag, attached] = /^-(\w)(.*)$/s.exec(word) ?? [];
    if (flag === undefined) return "a word that belongs to no flag";
    const keyword = KEYWORDS[flag];
    if (keyword === undefined && flag !== "o") return `the flag -${flag}`;
    const value = attached || words.shift();
    if (value === undefined) return `the flag -${flag} without a value`;
    if (keyword !== undefined) {
      settings.push([keyword, keyword === "identityfile" ? `"${value}"` : value]);
      continue;
    }
    const [, name, rest] = /^\s*(\w+)(?:\s*=\s*|\s+)(.+)$/s.exec(value) ?? [];
    if (name === undefined || rest === undefined) return "the flag -o without a value";
    settings.push([name.toLowerCase(), rest]);
  }
  return settings;
}
