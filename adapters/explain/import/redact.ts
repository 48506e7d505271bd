import { isIPv6 } from "node:net";
import { fieldsOf, textOf } from "../../../core/view/index.js";
import { MASK, withoutSecrets } from "../../../sim/secrets/index.js";
import { isGeneralName } from "./containers/index.js";
import type { Imported } from "./records.js";
import { mapTexts } from "./secrets.js";

const NAME = String.raw`([A-Za-z0-9][\w.-]{0,251}\w)`;
const IS = String.raw`\\?"? ?[=:] ?\\?"?`;

/** Where a text gives a name away, by what it names. From then on it is replaced everywhere. */
const NAMED: readonly (readonly [what: string, pattern: RegExp])[] = [
  [
    "host",
    new RegExp(
      String.raw`(?:\b(?:[Nn]ode(?:Name| ID)?|[Hh]ost(?:name)?|ServerName)${IS}|\b[Nn]ode \\?"|\bnodes?/|://(?:[^\s/@]{1,300}@)?|\blookup )${NAME}`,
      "g",
    ),
  ],
  ["member", new RegExp(String.raw`(?:\b[Nn]ame${IS}|--name )${NAME}`, "g")],
  [
    "member",
    new RegExp(
      String.raw`(?<![\w.-])(?![\w-]{0,60}(?:urls?|endpoints?|servers?|discovery|proxy)=)${NAME}=https?://`,
      "gi",
    ),
  ],
  [
    "user",
    new RegExp(
      String.raw`(?:\b(?:r?user(?:-?name)?|USER|acct|logname)${IS}|\b(?:for|of|[Ii]nvalid) user |(?:publickey|password) for (?!invalid)|/home/)${NAME}`,
      "g",
    ),
  ],
  [
    "namespace",
    new RegExp(
      String.raw`(?:\b(?:pod)?[Nn]amespace${IS}| -n \\?"|\bpod(?:=\\?"| )(?=[\w-]{1,63}/))${NAME}`,
      "g",
    ),
  ],
  [
    "pod",
    new RegExp(
      String.raw`(?:\bpod(?:=\\?"| )[\w-]{1,63}/|\bpods?[ /=]\\?"(?![\w-]{1,63}/)|\bpods?/)${NAME}`,
      "g",
    ),
  ],
];

/** The fields of facts whose values are names. */
const NAME_FIELDS = new Map(
  Object.entries({
    node: "host",
    holder: "host",
    name: "member",
    pod: "pod",
    workload: "pod",
    container: "container",
    namespace: "namespace",
    user: "user",
  }),
);

/** Names that every cluster has. */
const COMMON =
  /^(?:localhost|root|core|default|kube-[a-z-]+|true|false|[\d.]+|.*\.(?:service|target|mount|socket|timer|scope|slice))$/;

const DOMAIN = String.raw`(?:[a-z0-9][a-z0-9-]{0,62}\.){1,8}(?:com|net|org|io|dev|cloud|local|lan|internal|intern|corp|home|localdomain|example|test|svc|edu|gov|eu|de|uk|fr|nl|ch|cn|jp|ru|us|ca|au|br)(?![\w-]|\.\w)`;

const IN_STATEMENT = String.raw`\b(?:VALUES|WHERE|SET|values ?\(|where|set)[^"]{0,300}(?:"[^"]{0,300}){0,40}`;

/** The values in a statement, with their quotes, and where PostgreSQL repeats them in an error. A cut line may end within one. */
const LITERALS: readonly string[] = [
  // The result of a unit is one of systemd's own words.
  String.raw`(?<!with result )[ENXb]?'(?:[^'\\]|''|\\.|'(?=[a-z]))*(?:'|$)`,
  String.raw`\$(?<tag>[a-z]*)\$.+?(?:\$\k<tag>\$|$)`,
  // MySQL takes double quotes too. Elsewhere those enclose names and whole messages.
  String.raw`(?=")(?<=(?:[(,]|\s=|LIKE)\s?|\x60=)(?<=${IN_STATEMENT})"[^"]+"(?!\.)`,
  String.raw`(?<=invalid input (?:syntax|value) for [\w ]{1,60}: )"[^"]+"`,
  String.raw`(?<=\)=\(|Failing row contains \().+(?=\)(?: already| is | conflicts|\.))`,
];

/** What is recognised by its form. */
const FORMS: readonly (readonly [what: string, pattern: string])[] = [
  ["literal", LITERALS.join("|")],
  [
    "email",
    String.raw`[\w.+-]{1,64}@[\w-]{1,63}(?:\.[\w-]{1,63}){0,5}\.(?!service|mount|socket|timer|slice|scope|target)[a-z]{2,12}\b`,
  ],
  ["mac", "(?:[0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}(?![0-9a-fA-F:])"],
  [
    "ipv4",
    String.raw`(?<!\d\.)(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)\.){3}(?:25[0-5]|2[0-4]\d|1?\d?\d)(?!\.?\d)`,
  ],
  ["ipv6", String.raw`(?:[0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{1,4}(?![\w.])`],
  ["domain", DOMAIN],
  ["id", "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32,128}"],
  ["secret", String.raw`(?=[A-Za-z+]{0,99}\d)(?=[a-z\d+]{0,99}[A-Z])[A-Za-z\d+]{24,}={0,2}`],
  ["key", String.raw`(?<=\b(?:key|range_end|value):\\?")[^"\\]+|/registry/[^\s"\\]+`],
];

const QUOTED = /^([ENXb]?'|"|\$[a-z]*\$)(.*?)(['"]|\$[a-z]*\$)?$/s;
const UNIT = /^[\w@.-]+\.(?:service|target|mount|socket|timer|scope|slice)$/;

/** Gives each name one substitute, such as `host-2`. */
class Substitutes {
  readonly known = new Map<string, string>();
  readonly #counts = new Map<string, number>();

  of(name: string, what: string): string {
    let substitute = this.known.get(name);
    if (substitute === undefined) {
      const number = (this.#counts.get(what) ?? 0) + 1;
      this.#counts.set(what, number);
      substitute = SHAPES[what]?.(number) ?? `${what}-${number}`;
      this.known.set(name, substitute);
    }
    return substitute;
  }

  learn(name: string, what: string): void {
    if (name !== "" && !COMMON.test(name) && !isGeneralName(name)) this.of(name, what);
  }
}

/** Addresses keep their form, in the ranges that are reserved for tests and documents. */
const SHAPES: Readonly<Record<string, (number: number) => string>> = {
  ipv4: (number) => `198.18.${(number >> 8) & 255}.${number & 255}`,
  ipv6: (number) => `2001:db8::${number.toString(16)}`,
  file: (number) => `file-${number}.log`,
};

/**
 * Replaces the names of hosts, members, users, pods and files, addresses, IDs, keys of etcd, quoted literals and whatever looks like a secret. Equal names
 * get equal substitutes, so the explanation stays the same. A name in free text that nothing marks as one is not found.
 */
export function redacted(imported: Imported): Imported {
  const { header, records } = imported;
  const { origin } = header;
  const substitutes = new Substitutes();
  for (const host of new Set([...origin.hosts, ...records.map(({ host }) => host)])) {
    if (host !== "" && !isGeneralName(host)) substitutes.of(host, "host");
  }
  const files = new Map<string, string>();
  const taken = new Set<string>();
  for (const { file, host } of [
    ...origin.files,
    ...origin.skipped.map(({ file }) => ({ file, host: "" })),
  ]) {
    if (files.has(file)) continue;
    const name = `${substitutes.known.get(host) ?? "file"}.log`;
    files.set(
      file,
      taken.has(name) || name === "file.log" ? substitutes.of(`/${file}`, "file") : name,
    );
    taken.add(name);
  }
  const learn = (text: string, key: string): string => {
    const what = NAME_FIELDS.get(key);
    if (what !== undefined) for (const part of text.split("/")) substitutes.learn(part, what);
    for (const [named, pattern] of NAMED)
      for (const [, name = ""] of text.matchAll(pattern)) substitutes.learn(name, named);
    return text;
  };
  for (const { data } of records) mapTexts(data, learn);
  const hide = hider(substitutes, files);
  const change = (text: string, key: string): string =>
    (key === "file" ? files.get(text) : undefined) ?? hide(text);
  const { hosts, skipped, assumed } = origin;
  const changed = mapTexts({ hosts, files: origin.files, skipped, assumed }, change);
  return {
    ...imported,
    header: { ...header, origin: { ...origin, ...changed, redacted: true } },
    records: records.map((record) => ({
      ...record,
      host: hide(record.host),
      data: mapTexts(record.data, change),
    })),
  };
}

/** One pass over a text replaces everything, so that no substitute is replaced again. */
function hider(
  substitutes: Substitutes,
  files: ReadonlyMap<string, string>,
): (text: string) => string {
  const paths = [...files.keys()].filter((file) => /[./]/.test(file));
  const names = [...substitutes.known.keys(), ...paths].sort((a, b) => b.length - a.length);
  const forms = FORMS.map(([what, form]) => `(?<${what}>${form})`);
  // The domain behind a name goes with it.
  const known = `(?<name>${names.map(RegExp.escape).join("|") || "(?!)"})(?![A-Za-z0-9])(?:\\.${DOMAIN})?`;
  const pattern = new RegExp(`(?<![A-Za-z0-9])(?:${[known, ...forms].join("|")})`, "g");
  return (text) =>
    withoutSecrets(text).replace(pattern, (found: string, ...rest: readonly unknown[]) => {
      const groups = fieldsOf(rest.at(-1));
      const name = textOf(groups, "name");
      if (name !== "") return substitutes.known.get(name) ?? files.get(name) ?? found;
      const [what = ""] = FORMS.find(([form]) => groups[form] !== undefined) ?? [];
      if (what === "literal") {
        const [, open = "", inner = found, close = ""] = QUOTED.exec(found) ?? [];
        const isKept = ["", MASK].includes(inner) || UNIT.test(inner);
        return isKept ? found : open + substitutes.of(inner, what) + close;
      }
      const isKept =
        /^(?:127\.0\.0\.1|0\.0\.0\.0|::1)$/.test(found) || (what === "ipv6" && !isIPv6(found));
      return isKept ? found : substitutes.of(found, what);
    });
}
