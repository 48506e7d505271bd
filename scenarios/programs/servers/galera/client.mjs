import mysql from "mysql2/promise";

async function query({ host, port }, text, values) {
  const connection = await mysql.createConnection({ host, port, user: "root", database: "test" });
  // A broken connection also rejects the query.
  connection.on("error", () => {});
  try {
    return await connection.query(text, values).catch(async (error) => {
      if (error.code !== "ER_NO_SUCH_TABLE") throw error;
      await connection.query("CREATE TABLE IF NOT EXISTS orrery (k char(8) PRIMARY KEY, v text)");
      return connection.query(text, values);
    });
  } finally {
    connection.end().catch(() => {});
  }
}

export async function write({ key, value, ...server }) {
  await query(server, "INSERT INTO orrery VALUES (?, ?)", [key, value]);
}

export async function read({ key, ...server }) {
  const [rows] = await query(server, "SELECT v FROM orrery WHERE k = ?", [key]);
  return rows[0] ?? null;
}
