// A client for `orrery check --client … --properties isolated:snapshot-isolation`. Run `npm install mysql2`, and adjust the login.
import mysql from "mysql2/promise";

const LOGIN = { user: "root", database: "test" };
const LEVEL = "REPEATABLE READ";
const CREATE = "CREATE TABLE IF NOT EXISTS lists (k int PRIMARY KEY, list text)";
const READ = "SELECT list FROM lists WHERE k = ?";
const APPEND = `INSERT INTO lists VALUES (?, ?)
  ON DUPLICATE KEY UPDATE list = CONCAT(list, ',', VALUES(list))`;
// A deadlock, a conflict, a write at a replica, and a missing table. After any other error, the outcome is unknown.
const ABORTS = [1213, 1020, 1290, 1146];

export async function transact({ host, port, session, steps, pause }) {
  if (!session.db) {
    session.db = (await mysql.createConnection({ host, port, ...LOGIN })).on("error", () => {});
    await session.db.query(`SET SESSION TRANSACTION ISOLATION LEVEL ${LEVEL}`);
  }
  const { db } = session;
  const lists = [];
  try {
    await db.query("BEGIN");
    for (const { op, key, value } of steps) {
      await pause();
      const [rows] = await (op === "read"
        ? db.query(READ, [key])
        : db.query(APPEND, [key, `${value}`]));
      lists.push(op === "read" ? (rows[0]?.list.split(",") ?? []) : null);
    }
    await db.query("COMMIT");
    return lists;
  } catch (error) {
    if (!ABORTS.includes(error.errno)) throw error;
    await db.query("ROLLBACK");
    if (error.errno === 1146) await db.query(CREATE);
    return null;
  }
}
