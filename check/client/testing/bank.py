"""A bank for the tests of routes. STORE chooses its database, CACHE adds Redis, and BUG names one mistake."""
import json, os, re, socket, sqlite3
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

STORE, BUG = os.environ["STORE"], os.environ.get("BUG")


def connect():
    if STORE == "sqlite":
        return sqlite3.connect("bank.db", timeout=10, isolation_level=None)
    if STORE == "postgres":
        import psycopg2
        database = psycopg2.connect(os.environ["DATABASE_URL"])
        database.autocommit = True
        return database
    import pymysql
    return pymysql.connect(host="127.0.0.1", user="app", database="app", autocommit=True)


def run(database, text, *values):
    cursor = database.cursor()
    cursor.execute(text if STORE == "sqlite" else text.replace("?", "%s"), values)
    return cursor


def redis(*words):
    if "CACHE" not in os.environ:
        return None
    with socket.create_connection(("localhost", 6379)) as link:
        link.sendall(f"*{len(words)}\r\n".encode() + "".join(f"${len(word)}\r\n{word}\r\n" for word in words).encode())
        lines = link.makefile()
        return lines.readline().strip() if re.match(r"\$\d", lines.readline()) else None


def open_account(database, _, body):
    # Quotes, commas, backslashes and bytes must all survive a rewind.
    made = run(database, "INSERT INTO accounts (name, balance, note, icon) VALUES (?, 100, ?, ?) RETURNING id", body["name"], "it's, \\ é", b"\0\xff")
    return {"id": made.fetchall()[0][0]}


def pay(database, account, body):
    if BUG != "no-transaction":
        run(database, "BEGIN IMMEDIATE" if STORE == "sqlite" else "BEGIN")
    run(database, "UPDATE accounts SET balance = balance - 10 WHERE id = ?", account)
    run(database, "INSERT INTO payments (account, text) VALUES (?, ?)", account, body["text"])
    if BUG != "no-transaction":
        run(database, "COMMIT")
    return {}


def show(database, account, _):
    """The name never changes, so its cache is always right."""
    name = redis("GET", f"name:{account}")
    for stored, balance in run(database, "SELECT name, balance FROM accounts WHERE id = ?", account).fetchall():
        if name is None:
            redis("SET", f"name:{account}", stored, "EX", "600")
        payments = run(database, "SELECT text FROM payments WHERE account = ?", account).fetchall()
        return {"name": name or stored, "balance": balance, "payments": [{"text": text} for text, in payments]}


def body_with(name):
    return {"requestBody": {"content": {"application/json": {"schema": {"properties": {name: {"type": "string"}}}}}}}


API = {"paths": {"/accounts/{account_id}/payments": {"post": body_with("text")}, "/accounts": {"post": body_with("name")}, "/accounts/{account_id}": {"get": {}}}}
ROUTES = {"POST /accounts": open_account, "POST /accounts/#/payments": pay, "GET /accounts/#": show, "GET /openapi.json": lambda *_: API}


class Handler(BaseHTTPRequestHandler):
    def serve(self):
        route, database = ROUTES.get(f"{self.command} {re.sub(r'[0-9]+', '#', self.path)}"), None
        try:
            body = json.loads(self.rfile.read(int(self.headers.get("content-length", 0))) or "{}")
            database = route and connect()
            reply = route and route(database, re.sub(r"\D", "", self.path), body)
            status = 404 if reply is None else 200
        except Exception as error:
            status, reply = 500, {"error": str(error)}
        if database and getattr(database, "open", True):
            database.close()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())

    do_GET = do_POST = serve

    def log_message(self, *_):
        pass


first, key = connect(), "id integer PRIMARY KEY " + {"mysql": "AUTO_INCREMENT", "postgres": "GENERATED ALWAYS AS IDENTITY"}.get(STORE, "")
run(first, f"CREATE TABLE IF NOT EXISTS accounts ({key}, name text, balance int, note text, icon {'bytea' if STORE == 'postgres' else 'blob'})")
run(first, f"CREATE TABLE IF NOT EXISTS payments ({key}, account int, text text)")
first.close()
ThreadingHTTPServer(("", 5000), Handler).serve_forever()
