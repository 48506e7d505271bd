import { DatabaseError } from "./errors.js";

const SEVERAL_HOSTS =
  /^postgres(?:ql)?:\/\/(?:(?:[^/?#]*@)?[^@/?#]*,[^@/?#]*(?:[/?][^@]*)?$|.*[?&]host=[^&/]*,)/;

/** The URL of a server as messages show it. @throws DatabaseError if it is none */
export function withoutPassword(text: string): string {
  if (SEVERAL_HOSTS.test(text)) {
    throw new DatabaseError(
      "a URL with several hosts",
      "one host",
      "Unlike psql, Orrery doesn't try them in turn. Use a name or a proxy that leads to the primary.",
    );
  }
  // Before a socket's folder in the query, a user may have no host. Only `pg` can parse that.
  const whole = text.replace("@/", "@localhost/");
  const url = URL.canParse(whole) ? new URL(whole) : null;
  // Without the second slash, or with a bare / ? # in the password, a part of the password lands elsewhere.
  const isMisread =
    url !== null && (/[@:]/.test(url.pathname) || /^[^=]*@/.test(url.search + url.hash));
  if (url === null || !/^postgres(ql)?:$/.test(url.protocol) || isMisread) {
    throw new DatabaseError(
      url === null ? "no URL" : `another URL, which begins with ${url.protocol}`,
      "postgres://USER:PASSWORD@HOST:PORT/DATABASE",
      "Special characters in a password are written as %XX.",
    );
  }
  const user = url.username === "" ? "" : `${url.username}@`;
  return `${url.protocol}//${user}${url.host}${url.pathname}`;
}

/** The parameters of libpq that `pg` ignores, and what to do instead. */
const IGNORED: readonly (readonly [name: RegExp, advice: string])[] = [
  [/^dbname$/, "The database is that of the URL's path, or else the user's."],
  [/^(?:hostaddr|service)$/, "Write the server into the URL."],
  [/^passfile$/, "Set PGPASSFILE."],
  [/^(?:target_session_attrs|load_balance_hosts)$/, "The host must be the primary."],
  [/^(?:connect_timeout|keepalives.*|tcp_user_timeout)$/, "Orrery has its own time limits."],
  [
    /^(?:channel_binding|require.*|gss.*|krbsrvname|ssl(?:crl.*|password|sni|certmode|_m.*))$/,
    "Protect the connection with sslmode=verify-full.",
  ],
];

/** Says which parameters of a URL have an effect for psql, but none here. It never shows their values. */
export function ignoredParameters(url: string): string[] {
  const names = [...new URLSearchParams(/\?(.*)/s.exec(url)?.[1]).keys()];
  return names.flatMap((name) => {
    const [, advice] = IGNORED.find(([form]) => form.test(name)) ?? [];
    return advice ? `Unlike psql, Orrery ignores ${name} in the database's URL. ${advice}` : [];
  });
}
