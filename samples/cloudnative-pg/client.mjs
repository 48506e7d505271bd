// A client with a small pool, as applications have. It drops a connection that fails, or that hangs for 2 s.
import pg from "pg";

const LOGIN = { user: "app", password: "notes-password", database: "app" };
const LIMITS = { max: 3, connectionTimeoutMillis: 2000, query_timeout: 2000 };
let pool;
let hasTable = false;

function query({ host, port }, text, values) {
  // A broken connection also rejects its query.
  pool ??= new pg.Pool({ host, port, ...LOGIN, ...LIMITS })
    .on("error", () => {})
    .on("connect", (client) => client.on("error", () => {}));
  return pool.query(text, values);
}

export async function write({ key, value, ...server }) {
  if (!hasTable)
    await query(server, "CREATE TABLE IF NOT EXISTS notes (key text PRIMARY KEY, value text)");
  hasTable = true;
  await query(server, "INSERT INTO notes VALUES ($1, $2) ON CONFLICT DO NOTHING", [key, value]);
}

export async function read({ key, ...server }) {
  const { rows } = await query(server, "SELECT value FROM notes WHERE key = $1", [key]);
  return rows[0] ?? null;
}
