// A client for `orrery check --client`. Copy it into your project, run `npm install pg`, and adjust the login.
import pg from "pg";

const LOGIN = { user: "postgres", password: "postgres", database: "postgres" };
const UNDEFINED_TABLE = "42P01";

async function query({ host, port }, text, values) {
  const client = new pg.Client({ host, port, ...LOGIN });
  // A broken connection also rejects the query.
  client.on("error", () => {});
  try {
    await client.connect();
    return await client.query(text, values).catch(async (error) => {
      if (error.code !== UNDEFINED_TABLE) throw error;
      await client.query("CREATE TABLE IF NOT EXISTS orrery (key text PRIMARY KEY, value text)");
      return client.query(text, values);
    });
  } finally {
    void client.end();
  }
}

export async function write({ key, value, ...server }) {
  const text = "INSERT INTO orrery VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2";
  await query(server, text, [key, value]);
}

export async function read({ key, ...server }) {
  const { rows } = await query(server, "SELECT value FROM orrery WHERE key = $1", [key]);
  return rows[0] ?? null;
}

async function remove({ key, ...server }) {
  await query(server, "DELETE FROM orrery WHERE key = $1", [key]);
}

export { remove as delete, write as update };
