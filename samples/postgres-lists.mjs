// A client for `orrery check --client … --properties isolated:serializable`. Run `npm install pg`, and adjust the login.
import pg from "pg";

const LOGIN = { user: "postgres", password: "postgres", database: "postgres" };
const LEVEL = "SERIALIZABLE";
const CREATE = "CREATE TABLE IF NOT EXISTS lists (key int PRIMARY KEY, list int[])";
const READ = "SELECT list FROM lists WHERE key = $1";
const APPEND = `INSERT INTO lists VALUES ($1, $2)
  ON CONFLICT (key) DO UPDATE SET list = lists.list || excluded.list`;
// A conflict, a deadlock, a write at a standby, and a missing table. After any other error, the outcome is unknown.
const ABORTS = ["40001", "40P01", "25006", "42P01"];

export async function transact({ host, port, session, steps, pause }) {
  if (!session.db) {
    // By default, each deadlock would hold up its sessions for a second.
    session.db = new pg.Client({ host, port, ...LOGIN, options: "-c deadlock_timeout=20ms" });
    await session.db.on("error", () => {}).connect();
  }
  const { db } = session;
  const lists = [];
  try {
    await db.query(`BEGIN ISOLATION LEVEL ${LEVEL}`);
    for (const { op, key, value } of steps) {
      await pause();
      const { rows } = await (op === "read"
        ? db.query(READ, [key])
        : db.query(APPEND, [key, [value]]));
      lists.push(op === "read" ? (rows[0]?.list ?? []) : null);
    }
    await db.query("COMMIT");
    return lists;
  } catch (error) {
    if (!ABORTS.includes(error.code)) throw error;
    await db.query("ROLLBACK");
    if (error.code === "42P01") await db.query(CREATE);
    return null;
  }
}
