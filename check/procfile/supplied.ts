/**
 * The databases that Orrery adds to a Procfile, as a platform's add-ons would. Each is the installed server. It syncs each commit,
 * because the user has not chosen its settings, and takes any password.
 */

import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { type Address, addressOf, quotableOf, urlOf, withoutPassword } from "./database-url.js";
import { executableAt } from "./executables.js";
import { LineError, type Variables } from "./words.js";

/** Whom the application takes itself for. */
interface Account {
  readonly user: string;
  readonly name: string;
  readonly port: number;
  readonly needsTls: boolean;
}

interface Kind {
  readonly port: number;
  /** Of its URLs. */
  readonly schemes: RegExp;
  /** The first one that is installed is taken. */
  readonly servers: readonly string[];
  readonly install: string;
  /** For the application, unless it has them. */
  readonly variables: (address: Address, scheme: string) => Variables;
  /** @param server - the path of the executable */
  readonly commands: (
    server: string,
    account: Account,
  ) => { readonly prepare: string; readonly serve: string };
}

/** Only the hosts' disks have this folder. */
const DATA = ".orrery-database";

const identifier = (name: string, quote: string): string =>
  quote + name.replaceAll(quote, quote + quote) + quote;
const piped = (lines: readonly string[]): string =>
  `printf '%s\\n' ${lines.map(quoteWord).join(" ")} |`;

export const KINDS = {
  postgres: {
    port: 5432,
    schemes: /^(?:jdbc:)?(?:postgres(?:ql)?|postgis)(?:\+\w+)?$/,
    servers: ["postgres"],
    install: "sudo apt install postgresql",
    // Without a host, libpq would dial a Unix socket, which reaches only its own line.
    variables: (address, scheme) => ({ DATABASE_URL: urlOf(scheme, address), PGHOST: "localhost" }),
    commands(server, { user, name, port, needsTls }) {
      const statements = [
        ...[...new Set([user, "app"])]
          .filter((each) => each !== "postgres")
          .map((each) => `CREATE ROLE ${identifier(each, '"')} SUPERUSER LOGIN`),
        ...(name === "postgres" ? [] : [`CREATE DATABASE ${identifier(name, '"')}`]),
      ];
      const initdb = `${quoteWord(join(dirname(server), "initdb"))} -D ${DATA} -U postgres -A trust -E UTF8 --no-locale --no-sync`;
      const certificate = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout ${DATA}/server.key -out ${DATA}/server.crt 2>/dev/null && chmod 600 ${DATA}/server.key && `;
      return {
        prepare: `rm -rf ${DATA} && ${initdb} >/dev/null && ${needsTls ? certificate : ""}${piped(statements)} ${quoteWord(server)} --single -F -D ${DATA} postgres >/dev/null`,
        // The prefix tells the check which account an application asks for.
        serve: `${quoteWord(server)} -D ${DATA} -p ${port} -c unix_socket_directories= -c shared_buffers=16MB -c ssl=${needsTls} -c 'log_line_prefix=%q%u@%d '`,
      };
    },
  },
  mysql: {
    port: 3306,
    schemes: /^(?:jdbc:)?(?:mysql2?|mariadb)(?:\+\w+)?$/,
    servers: ["mariadbd"],
    install: "sudo apt install mariadb-server",
    variables: (address, scheme) => ({ DATABASE_URL: urlOf(scheme, address) }),
    commands(server, { name, port }) {
      const own = `${quoteWord(server)} --no-defaults --datadir="$PWD/${DATA}" --innodb-log-file-size=8M --innodb-buffer-pool-size=32M`;
      const statements = [
        "CREATE DATABASE mysql;",
        `CREATE DATABASE IF NOT EXISTS ${identifier(name, "`")} CHARACTER SET utf8mb4;`,
      ];
      return {
        prepare: `rm -rf ${DATA} && mkdir ${DATA} && ${piped(statements)} ${own} --bootstrap --skip-grant-tables`,
        // Since 11.4, MariaDB offers TLS without being asked, and TLS hides the statements.
        serve: `${own} --port=${port} --socket=/tmp/mysql.sock --skip-grant-tables --skip-ssl`,
      };
    },
  },
  mongodb: {
    port: 27_017,
    schemes: /^mongodb$/,
    servers: ["mongod"],
    install: "conda install -c conda-forge mongodb",
    variables: (address) => ({ MONGODB_URI: urlOf("mongodb", { ...address, user: undefined }) }),
    commands: (server, { port }) => ({
      prepare: `mkdir -p ${DATA}`,
      serve: `${quoteWord(server)} --dbpath ${DATA} --port ${port} --quiet --nounixsocket --setParameter diagnosticDataCollectionEnabled=false --wiredTigerEngineConfigString 'transaction_sync=(enabled=true,method=fsync)'`,
    }),
  },
  redis: {
    port: 6379,
    schemes: /^redis$/,
    servers: ["redis-server", "valkey-server"],
    install: "sudo apt install redis-server",
    variables: ({ host, port }) => ({ REDIS_URL: urlOf("redis", { host, port }) }),
    commands: (server, { port }) => ({
      prepare: `mkdir -p ${DATA}`,
      serve: `${quoteWord(server)} --dir ${DATA} --port ${port} --appendonly yes --appendfsync always`,
    }),
  },
} as const satisfies Readonly<Record<string, Kind>>;

export type DatabaseKind = keyof typeof KINDS;

export const DATABASE_KINDS = Object.keys(KINDS) as readonly DatabaseKind[];

/** The kind that a word such as `postgres`, or a URL, names. */
export function kindOf(text: string): DatabaseKind | undefined {
  const scheme = text.split("://", 1).join();
  return DATABASE_KINDS.find((kind) => KINDS[kind].schemes.test(scheme));
}

/** The scheme in which the application gets this database. SQLAlchemy refuses `postgres://`, and chooses its driver by a `+`. */
export const schemeOf = (database: string, kind: DatabaseKind): string =>
  /^(postgresql|\w+\+\w+):\/\//.exec(database)?.[1] ?? kind;

/** The URLs of databases among these variables. */
export const urlsIn = (variables: Variables): string[] =>
  Object.values(variables).filter((value) => addressOf(value) && kindOf(value));

/** Debian keeps the server of PostgreSQL outside the PATH. */
function installed({ servers }: Kind): string | undefined {
  const root = "/usr/lib/postgresql";
  const versions = existsSync(root) ? readdirSync(root).sort((a, b) => Number(b) - Number(a)) : [];
  const PATH = [process.env.PATH, ...versions.map((version) => join(root, version, "bin"))].join(
    ":",
  );
  return servers.map((name) => executableAt(name, "/", { PATH })).find(Boolean);
}

/** The command that installs the server of a kind or a URL; undefined if it is installed. */
export function installCommandFor(database: string): string | undefined {
  const kind = kindOf(database);
  return kind === undefined || installed(KINDS[kind]) ? undefined : KINDS[kind].install;
}

export const isInstalled = (database: string): boolean => installCommandFor(database) === undefined;

/** What a database adds to a Procfile. */
export interface Supplied {
  readonly kind: DatabaseKind;
  readonly prepare: string;
  readonly serve: string;
  readonly variables: Variables;
  /** The names of the machines that the application takes for its database. Nothing may contact those. */
  readonly names: readonly string[];
}

const OF_DATABASE = /^(?:DB|DATABASE|PG|POSTGRES|MYSQL|MONGO|REDIS)\w*?_?/;

/** @param wanted - a kind, or a URL with the user and the name of the database @throws LineError if the server is not installed */
export function suppliedFor(wanted: string, variables: Variables): Supplied {
  const kind = kindOf(wanted);
  if (kind === undefined)
    throw new LineError(
      `the database ${quotableOf(wanted)}`,
      DATABASE_KINDS.join(" or "),
      "Correct it.",
    );
  const row: Kind = KINDS[kind];
  const server = installed(row);
  if (server === undefined)
    throw new LineError(
      `no ${row.servers[0]}`,
      `an installed server for the database ${kind}`,
      `Install it, as with: ${row.install}`,
    );
  const addresses = urlsIn({ wanted: withoutPassword(wanted), ...variables }).flatMap(
    (url) => (kindOf(url) === kind && addressOf(url)) || [],
  );
  const part = <Key extends keyof Address>(key: Key): Address[Key] | undefined =>
    addresses.map((each) => each[key]).find(Boolean);
  const named = (ending: RegExp): string[] =>
    Object.entries(variables).flatMap(
      ([name, value]) => (OF_DATABASE.test(name) && ending.test(name) && value) || [],
    );
  const account = {
    user: part("user") ?? named(/USER(?:NAME)?$/)[0] ?? "app",
    name: part("name") ?? named(/(?<!USER|HOST)NAME$|_DB$|DATABASE$/)[0] ?? "app",
    port: part("port") ?? row.port,
    needsTls: part("needsTls") === true,
  };
  const local = { ...account, host: "localhost", needsTls: false };
  const names = [
    ...addresses.map(({ host }) => host),
    ...named(/HOST(?:NAME)?$/).map((name) => name.toLowerCase()),
  ];
  return {
    kind,
    ...row.commands(server, account),
    variables: row.variables(local, schemeOf(wanted, kind)),
    names: names.filter((name) => /^[\w.-]+$/.test(name) && name !== "localhost"),
  };
}
