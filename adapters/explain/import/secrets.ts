const MASK = "[secret]";

const KEY = `(?:passw(?:or)?d|secret(?:[-_]?(?:access[-_]?)?key)?|token|api[-_]?key|private[-_]?key|credentials?|authorization|[?&]sig|(?<=-)signature)`;

/** Each has a group for what stays before the secret. */
const SECRETS: readonly RegExp[] = [
  /(\b(?:Bearer|Basic) )(?=[\w.~+/-]{0,99}[\dA-Z])[\w.~+/=-]{8,}/g,
  new RegExp(String.raw`(${KEY}(?:\\?" ?: ?|=)\\?["'])[^"'\\]+`, "gi"),
  new RegExp(
    String.raw`(${KEY}=|--[\w-]{0,30}(?:password|token) |token is (?![a-z]{2,12}(?:[\s,;:"]|\.?$))|password: |(?:token|secret): (?=\S{0,99}\d))[^\s"'\\&,]+`,
    "gi",
  ),
  /(--user[= ][^\s:]{1,64}:)[^\s"']+/g,
  /(:\/\/[^\s/:@"]{0,64}:)[^\s/@"]{1,256}(?=@)/g,
  /(discovery[\w.-]{0,64}(?::\d{1,5})?\/(?:[\w/-]{0,64}\/)?)[0-9a-f-]{32,36}/g,
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^-]*/g,
  // JSON web tokens, and those of k3s, kubeadm, AWS, GitHub, GitLab and Slack.
  /(^|[^\w.-])(?:eyJ[\w-]{8,}(?:\.[\w-]*){0,2}|K10[0-9a-f]{64}::[^\s"']+|(?=[a-z]{0,5}\d)[a-z0-9]{6}\.[a-z0-9]{16}(?![\w.-])|A[KS]IA[A-Z0-9]{16}|(?:gh[pousr]_|glpat-|xox[a-z]-)[\w-]{16,})/g,
];

const HINT = new RegExp(
  String.raw`${KEY}|Bearer |Basic |--user|@|discovery|BEGIN |eyJ|K10|\.[a-z0-9]{16}|A[KS]IA|gh[pousr]_|glpat-|xox`,
  "i",
);

/** Replaces passwords, tokens and keys in a text. */
export function withoutSecrets(text: string): string {
  return HINT.test(text)
    ? SECRETS.reduce((each, secret) => each.replace(secret, `$1${MASK}`), text)
    : text;
}

const ENV_KEY = /^[\s-]*(?="?[eE]nv"?: ?\[?\s*$)/;
const VALUE_KEY = /^([\s-]*)"?[vV]alue"?: ?/;

/** A variable in JSON on one line, and in such JSON inside a string, as in the annotation of `kubectl apply`. */
const INLINE_VALUES: readonly RegExp[] = [
  /("name": ?"[^"]{1,256}", ?"value": ?").*?(?=(?<!\\)"\s?\}|$)/g,
  /(\\"name\\":\\"[^"]{1,256}",\\"value\\":\\").*?(?=(?<!\\)\\"\}|$)/g,
];

/**
 * Returns a function that masks each `value` in the `env` of a container, in JSON or YAML. A variable's name does not tell whether it is secret.
 * Give it all lines of one file in order, because only the indentation shows what a line belongs to.
 */
export function environmentMask(): (line: string) => string {
  let envColumn: number | undefined;
  let valueColumn: number | undefined;
  return (line) => {
    const column = line.search(/\S/);
    if (column < 0) return line;
    if (valueColumn !== undefined && column > valueColumn) return line.slice(0, column) + MASK;
    // YAML may put the dashes of a list directly below its key.
    const isInside = envColumn !== undefined && column + Number(line[column] === "-") > envColumn;
    if (!isInside) envColumn = ENV_KEY.exec(line)?.[0].length;
    const value = isInside ? VALUE_KEY.exec(line) : null;
    valueColumn = value?.[1]?.length;
    if (value !== null) return value[0] + MASK;
    if (!isInside && !line.includes('"env')) return line;
    return INLINE_VALUES.reduce((text, inline) => text.replace(inline, `$1${MASK}`), line);
  };
}

/** Returns plain data with each of its texts changed. What is nested more deeply than any fact becomes null. */
export function mapTexts<Value>(
  value: Value,
  change: (text: string, key: string) => string,
  key = "",
  depth = 0,
): Value {
  if (typeof value === "string") return change(value, key) as Value;
  if (typeof value !== "object" || value === null) return value;
  if (depth > 8) return null as Value;
  if (Array.isArray(value))
    return value.map((item: unknown) => mapTexts(item, change, key, depth + 1)) as Value;
  const entries = Object.entries(value).map(([name, item]) => [
    name,
    mapTexts(item, change, name, depth + 1),
  ]);
  return Object.fromEntries(entries) as Value;
}
