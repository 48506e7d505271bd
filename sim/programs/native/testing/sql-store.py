"""PUT and GET over HTTP at $PORT, in the database that the first argument names. Each request has a thread."""
import os
import sys
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def sqlite():
    import sqlite3

    db = sqlite3.connect("store.db", isolation_level=None)
    db.execute(f"pragma synchronous={sys.argv[2]}")
    return db


def postgres():
    import psycopg2

    db = psycopg2.connect(host="localhost", user="app", dbname="postgres")
    db.autocommit = True
    return db


def mariadb():
    import pymysql

    return pymysql.connect(host="127.0.0.1", user="root", database="test", autocommit=True)


idle = []


def query(text):
    db = idle.pop() if idle else None
    if db is None:
        db = globals()[sys.argv[1]]()
        db.cursor().execute("create table if not exists store (k varchar(20) primary key, v text)")
    with closing(db.cursor()) as cursor:
        cursor.execute(text)
        rows = cursor.fetchall() if cursor.description else []
    # A connection of SQLite belongs to its thread.
    if sys.argv[1] != "sqlite":
        idle.append(db)
    return rows


class Store(BaseHTTPRequestHandler):
    def answer(self, text):
        try:
            status, body = 200, str(query(text))
        except Exception as error:
            status, body = 503, str(error)
        self.wfile.write(f"HTTP/1.0 {status} X\r\n\r\n{body}".encode())

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["content-length"])).decode()
        self.answer(f"insert into store values ('{self.path}', '{value}')")

    def do_GET(self):
        self.answer(f"select v from store where k = '{self.path}'")


ThreadingHTTPServer(("", int(os.environ["PORT"])), Store).serve_forever()
