"""Sells the only seat of each show. SALE chooses how, JOURNAL is the mode of SQLite, and FORKS gives each request a process."""
import json, os, sqlite3, threading, time
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import ForkingMixIn, ThreadingMixIn

LOCK = threading.Lock()


def connect():
    """Python begins a deferred transaction just before the first write."""
    database = sqlite3.connect("seats.db", timeout=float(os.environ.get("TIMEOUT", 5)))
    database.execute("PRAGMA synchronous=EXTRA")
    return database


def is_free(database, show):
    return database.execute("SELECT 1 FROM shows WHERE name = ? AND free > 0", (show,)).fetchall() != []


def racy(database, show):
    return is_free(database, show) and database.execute("UPDATE shows SET free = 0 WHERE name = ?", (show,))


def read_too_early(database, show):
    was_free = is_free(database, show)
    database.execute("BEGIN")
    database.execute("SELECT count(*) FROM tickets").fetchall()
    return was_free and database.execute("UPDATE shows SET free = 0 WHERE name = ?", (show,))


def immediate(database, show):
    database.execute("BEGIN IMMEDIATE")
    return racy(database, show)


def deferred(database, show):
    database.execute("BEGIN")
    return racy(database, show)


def conditional(database, show):
    return database.execute("UPDATE shows SET free = 0 WHERE name = ? AND free > 0 RETURNING name", (show,)).fetchall()


def serve(database, method, show, action=None):
    if method == "GET":
        rows = database.execute("SELECT free, (SELECT count(*) FROM tickets WHERE show = name) FROM shows WHERE name = ?", (show,)).fetchall()
        return (200, {"free": rows[0][0], "sold": rows[0][1]}) if rows else (404, {})
    if action is None:
        database.execute("INSERT OR IGNORE INTO shows VALUES (?, 1)", (show,))
    elif globals()[os.environ["SALE"]](database, show):
        database.execute("INSERT INTO tickets VALUES (?)", (show,))
    else:
        return 409, {}
    database.commit()
    return 200, {}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        with LOCK if "MUTEX" in os.environ else threading.Lock():
            database = None
            try:
                database = connect()
                status, reply = serve(database, self.command, *self.path.removeprefix("/shows/").split("/"))
            except sqlite3.OperationalError as error:
                status, reply = 503, {"error": str(error)}
            if database:
                database.close()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass


def poll():
    """Begins its transactions with the same statement as a sale."""
    database = connect()
    while True:
        time.sleep(1)
        database.execute("BEGIN")
        database.execute("SELECT count(*) FROM shows").fetchall()
        database.commit()


class Server(ForkingMixIn if "FORKS" in os.environ else ThreadingMixIn, HTTPServer):
    pass


first = connect()
first.executescript(f"""PRAGMA journal_mode={os.environ.get("JOURNAL", "DELETE")};
CREATE TABLE IF NOT EXISTS shows (name TEXT PRIMARY KEY, free INTEGER);
CREATE TABLE IF NOT EXISTS tickets (show TEXT);""")
first.close()
if "POLLS" in os.environ:
    threading.Thread(target=poll, daemon=True).start()
Server(("", 5000), Handler).serve_forever()
