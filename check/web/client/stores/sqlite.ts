/** Reaches the files of SQLite through a process on their host, because open connections would miss a file that is replaced. */
import { DAY, SECOND } from "../../../../core/kernel/index.js";
import { textOf } from "../../../../core/view/index.js";
import type { Client } from "../../../client/index.js";
import { Link } from "./link.js";
import { type Dialect, type Query, SqlStore } from "./sql.js";
import { literal, Refusal, type Store } from "./store.js";

/** Prints its port and the databases below a folder. Then it answers each line of JSON, which has a file and its statements. */
const SERVER = `
import json, os, socket, sqlite3
def is_database(path):
    try:
        with open(path, "rb") as file: return file.read(16) == b"SQLite format 3\\0"
    except OSError: return False
paths, root = [], os.environ["FOLDER"]
for folder, folders, files in os.walk(root):
    deep = folder[len(root):].count("/") >= 3 or "pyvenv.cfg" in files
    folders[:] = [] if deep else sorted(set(folders) - {"node_modules", ".git", "vendor", "__pycache__", ".mypy_cache"})
    paths += [path for name in sorted(files) if ("." not in name or "db" in name or "sqlite" in name) and is_database(path := os.path.join(folder, name))]
listener = socket.create_server(("", 0))
print(json.dumps([listener.getsockname()[1], *paths]), flush=True)
peer, databases = listener.accept()[0], {}
for line in peer.makefile():
    path, *statements = json.loads(line)
    database = databases.get(path) or databases.setdefault(path, sqlite3.connect(path, timeout=10, isolation_level=None))
    try: reply = [database.execute(each).fetchall() for each in statements][-1]
    except sqlite3.Error as error:
        database.rollback()
        reply = str(error)
    peer.sendall(json.dumps(reply).encode() + b"\\n")
`;

const quoted = (name: string): string => `'"' || replace(${name}, '"', '""') || '"'`;

const DIALECT: Dialect = {
  // The triggers of a table keep its index of texts up to date.
  columns: `SELECT ${quoted("t.name")}, c.name, 'quote(' || ${quoted("c.name")} || ')'
    FROM pragma_table_list t, pragma_table_info(t.name) c
    WHERE t.schema = 'main' AND t.type = 'table' AND (t.name NOT LIKE 'sqlite%' OR t.name = 'sqlite_sequence')
    ORDER BY t.name, c.cid`,
  quote: (column) => `"${column.replaceAll('"', '""')}"`,
  list: (expressions) => expressions.join(" || ',' || "),
  literal,
  mark: () => "count(*) || ' ' || (SELECT * FROM pragma_data_version) || ' ' || total_changes()",
  firesTriggers: true,
  begin: "BEGIN IMMEDIATE",
};

/** Empty if the host has no such file below the folder, or if the machine has no Python. */
export async function openSqlite(client: Client, host: string, folder: string): Promise<Store[]> {
  const { run } = client.process;
  let found: [number, ...string[]] | null | undefined;
  const obstacle = run.shell(run.simulation.nodeNamed(host), {
    command: 'exec python3 -I -S -c "$SERVER"',
    environment: { SERVER, FOLDER: folder },
    limit: 7 * DAY,
    isUnlimited: true,
    onFact(kind, data) {
      const text = textOf(data, "text");
      if (/^\[\d.*\]$/.test(text)) found ??= JSON.parse(text);
      if (kind === "program.ended") found ??= null;
    },
  });
  for (const end = client.now + 30 * SECOND; !obstacle && found === undefined && client.now < end;)
    await client.sleep(SECOND / 4);
  const [port, ...paths] = found ?? [];
  if (port === undefined || paths.length === 0) return [];
  const link = new Link({ host, port });
  return paths.map((path) => {
    const query: Query = async (...statements) => {
      link.write(`${JSON.stringify([path, ...statements])}\n`);
      const reply: string | string[][] = JSON.parse(await link.line());
      if (typeof reply === "string") throw new Refusal(`SQLite says: ${reply}`);
      return reply;
    };
    return new SqlStore(`${host}:${path}`, query, DIALECT);
  });
}
