// Sells the only seat, and awaits a hash between its read and its write. With CHECKS, the write checks the seat again.
import { scrypt } from "node:crypto";
import { createServer } from "node:http";
import { DatabaseSync } from "node:sqlite";

const database = new DatabaseSync("seats.db");
database.exec("CREATE TABLE IF NOT EXISTS tickets (show)");
const condition = process.env.CHECKS ? "WHERE NOT EXISTS (SELECT 1 FROM tickets)" : "";

createServer(async (request, response) => {
  const { sold } = database.prepare("SELECT count(*) AS sold FROM tickets").get();
  if (request.url.endsWith("/tickets")) {
    await new Promise((resolve) => scrypt("card", "salt", 8, { N: 16 }, resolve));
    const isSold =
      sold === 0 && database.prepare(`INSERT INTO tickets SELECT 1 ${condition}`).run().changes > 0;
    response.statusCode = isSold ? 200 : 409;
  }
  response.end(JSON.stringify({ sold }));
}).listen(5000);
