/** Finds the secrets that have no name, by their place in a command, a statement of SQL or a URL. */
import { type Span, spansAfterGroup } from "./span.js";

/** A word of a shell after its opening quote, if it has one. Within JSON, that quote has a backslash. */
const QUOTE = String.raw`(?:\\?["'])?`;
const WORD = String.raw`(?:(?<=')[^']+|(?<=\\")[^"\\]+|(?<=")[^"]+|(?:[^\s"'\\]|\\[^"])+)`;

/** Programs that take a password as an argument, each with what stands before it. Other programs use the same letters for a port or a path. */
const CLIENTS: readonly (readonly [program: string, before: string])[] = [
  ["mysql(?:dump|admin|import|check|show|pump|binlog|sh)?|mariadb(?:-[a-z]+)?|mariabackup", "-p"],
  ["(?:redis|valkey|keydb)-(?:cli|benchmark)", "(?:-a|--pass) +"],
  ["mongo(?:sh|dump|restore|export|import|stat|top)?|cqlsh|rabbitmqadmin", "-p +"],
  ["(?:docker|podman|buildah|skopeo|helm|oc|az)(?: registry)? login", "-p[ =]*"],
  ["ldap(?:search|add|modify|delete|passwd|whoami)", "-w *"],
  ["ipmitool|sqlcmd|bcp|mosquitto_[ps]ub", "-P *"],
  ["rabbitmqctl", String.raw`(?:add_user|change_password|authenticate_user) +\S+ +`],
  ["htpasswd", String.raw`-[a-zA-Z]*b[a-zA-Z]* +\S+ +\S+ +`],
  ["openssl", "-pass(?:in|out|word)? +pass:"],
  ["keytool", "-[a-z]*(?:store|key)pass +"],
];

/** Those that take it in one word with the user. */
const LOGINS: readonly (readonly [program: string, before: string])[] = [
  ["curl", "(?:-[a-zA-Z]*[uU] *|--(?:proxy-)?user[= ]+)"],
  ["https?|xh", "(?:-a|--auth)[= ]+"],
  ["smbclient|rpcclient", "-U *"],
];

/** The program, and its arguments up to the next command. */
const callOf = (program: string): string =>
  String.raw`(?<![\w-])(?:${program})(?: (?:(?! [|;&]|; )[^\n]){0,1000}?)? `;

const SQL_NAME = String.raw`(?:password(?: for \S{1,200})?|identified(?: (?:with|via) \S{1,64})? (?:by|as|using))`;
/** Without a space or a sign, the quote would be the end of a name, as in `column "password" of`. */
const BEFORE_LITERAL = String.raw`${SQL_NAME}(?:\s*[=(]\s*|\s+)(?:[EN]|U&)?`;

/** Each has one group, for what stays before the secret. */
const SECRETS: readonly RegExp[] = [
  /(\b(?:Bearer|Basic) )(?=[\w.~+/-]{0,99}[\dA-Z])[\w.~+/=-]{8,}/g,
  // A quote within a literal is doubled. In a literal within a literal, the outer ones are doubled too.
  new RegExp(
    String.raw`(${BEFORE_LITERAL}(?:\\?'){1,4})(?![\s,;)])(?:[^'\\]|''(?=[^'\s;])|\\(?!'(?:[\s;"]|$)).)+`,
    "gi",
  ),
  new RegExp(String.raw`(${BEFORE_LITERAL}\\?")[^"\\]+`, "gi"),
  new RegExp(String.raw`(${BEFORE_LITERAL}\$\w*\$)(?:(?!\$\w*\$).)+`, "gi"),
  /(IDENTIFIED [^;]{1,300}? REPLACE ')[^']+/gi,
  /(IDENTIFIED BY )(?!PASSWORD\b|RANDOM\b|VALUES\b)\w[^\s;"']*/g,
  /((?:token|password) is )(?![a-z]{2,12}(?:[\s,;:")]|\.?$))[^\s"'\\&,]+/gi,
  ...CLIENTS.map(
    ([program, before]) => new RegExp(`(${callOf(program)}${before}${QUOTE})${WORD}`, "g"),
  ),
  ...LOGINS.flatMap(([program, before]) =>
    [
      String.raw`'[^\s:%']{0,64}[:%])[^']+`,
      String.raw`\\?"[^\s:%"]{0,64}[:%])[^"\\]+`,
      String.raw`[^\s:%"'\\]{0,64}[:%])[^\s"']+`,
    ].map((login) => new RegExp(`(${callOf(program)}${before}${login}`, "g")),
  ),
  // The command that follows has options of its own.
  new RegExp(String.raw`(\bsshpass(?: -v| -P \S+)* -p *${QUOTE})${WORD}`, "g"),
  /(\becho ["']?[\w.-]{1,64}:)[^|]{1,256}?(?=["']? ?\| ?(?:sudo )?chpasswd)/g,
  /(--user[= ][^\s:]{1,64}:)[^\s"']+/g,
  // People do not escape an @ in a password, so the last one counts.
  /(:\/\/[^\s/:"]{0,64}:)[^\s/"]{1,256}(?=@(?!sha256:))/g,
  // Nor do they escape a slash. A number before one is a port.
  /(:\/\/[\w.-]{0,64}:)(?!\d{1,5}\W)[^\s"'@]{1,256}(?=@(?!sha256:))/g,
  /(:\/\/)(?=[a-zA-Z_-]{0,99}\d)[\w-]{20,256}(?=:?@)/g,
  /(\w:)[^\s:"']{1,256}(?=@(?:tcp|unix)\()/g,
  /(hooks\.slack\.com\/services\/|discord(?:app)?\.com\/api\/webhooks\/)[\w/-]+/g,
  /(discovery[\w.-]{0,64}(?::\d{1,5})?\/(?:[\w/-]{0,64}\/)?)[0-9a-f-]{32,36}/g,
];

/** Most lines have none of these, and one search is much faster than one for each pattern. */
const HINT = new RegExp(
  [
    "password|token is |Bearer |Basic |identified |--user|sshpass|chpasswd|@|hooks|discovery",
    `(?:${[...CLIENTS, ...LOGINS].map(([program]) => program).join("|")}) `,
  ].join("|"),
  "i",
);

export const secretPlaces = (text: string): Span[] =>
  HINT.test(text) ? spansAfterGroup(SECRETS, text) : [];
