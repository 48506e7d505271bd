"""Notes and invoices in PostgreSQL. Each line of steps.sql is one migration, and "notes.py migrate" only runs those."""
import os, signal, sys
from http.server import BaseHTTPRequestHandler, HTTPServer
import psycopg2

STEPS = open("steps.sql").read().splitlines()
WRITES_TAG = not any("DROP COLUMN tag" in step for step in STEPS)
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))


def query(sql, *values):
    db = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=2, tcp_user_timeout=3000)
    try:
        db.autocommit = True
        cursor = db.cursor()
        cursor.execute(sql, values)
        return cursor.fetchall() if cursor.description else []
    finally:
        db.close()


def migrate():
    query("CREATE TABLE IF NOT EXISTS migrations (number integer PRIMARY KEY)")
    done = query("SELECT count(*) FROM migrations")[0][0]
    for number, step in enumerate(STEPS[done:], done):
        # The statements of one query are one transaction.
        statements = [step, f"INSERT INTO migrations VALUES ({number})"]
        for each in statements if os.environ.get("BUG") == "two-commits" else ["; ".join(statements)]:
            query(each)


class Handler(BaseHTTPRequestHandler):
    timeout = 2

    def answer(self, sql, *values):
        try:
            rows = query(sql, *values)
        except psycopg2.Error:
            rows = None
        self.send_response(500 if rows is None else 200 if rows else 404)
        self.end_headers()
        self.wfile.write(str(rows[0][0] if rows else "").encode())

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["content-length"])).decode()
        if self.path == "/invoices":
            return self.answer("INSERT INTO invoices (payer) VALUES (%s) RETURNING 1", body)
        columns, tag = (", tag", ", 'a'") if WRITES_TAG else ("", "")
        self.answer(f"INSERT INTO notes (key, body{columns}) VALUES (%s, %s{tag}) RETURNING 1", self.path, body)

    def do_GET(self):
        if self.path == "/invoices":
            return self.answer("SELECT payer FROM invoices")
        self.answer("SELECT body FROM notes WHERE key = %s", self.path)


if sys.argv[1:] != ["serve"]:
    migrate()
if sys.argv[1:] != ["migrate"]:
    HTTPServer(("", 5000), Handler).serve_forever()
