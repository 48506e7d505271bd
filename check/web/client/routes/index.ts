/**
 * Trials of all routes: each recorded write is sent again after a rewind of the databases. `check/web/client/trials/README.md` has the design.
 *
 * The command's requests are passed on one at a time. One that stays open for 10 s, or becomes a WebSocket, is named as not
 * tested. If the command fails, its requests so far are tried, and the check cannot tell. `--openapi` never logs out, and sends no
 * multipart. A route is named by its method and path, with `{id}` for numbers and stored values, and GraphQL by its first field.
 *
 * Each request is first sent without faults: once, twice, and before and after the next write. That gives the right states, and
 * shows which columns vary. What changes without any request is not compared. Then the request is overtaken before each statement
 * that writes, and its connection is reset at each statement. Its server is killed where that leaves other rows than any reset, at
 * most six times. A finding becomes a warning if it heals within 15 simulated minutes, or within an hour if keys expire in Redis.
 *
 * What is put back:
 * - PostgreSQL, as a superuser from `POSTGRES_USER` and `POSTGRES_PASSWORD` or from a URL. Materialized views stay.
 * - MariaDB and MySQL, as root or `MYSQL_USER` or from a URL, with `mysql_native_password`. Tables with system versioning are not
 *   read.
 * - Redis, with `REDIS_PASSWORD` or from a URL, but no cluster. Of an expiry only whether it is set counts, and of a stream only
 *   its length.
 * - SQLite, through `python3` on the server's host, in files up to three folders below the project, and not beside another SQL
 *   database.
 *
 * A route is not tested if its rows cannot be put back, if its statements change no row that is compared, if it is a GET that
 * changes rows, or if it was only refused. It is tested only in part if no read shows its effect, if a read has more than 2 MB, if
 * a timer changes the same rows, if it has more than six places for a kill, or if a finding did not repeat.
 */
export { runRoutes } from "./run.js";
