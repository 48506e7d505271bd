import { expect, test } from "vitest";
import { greeted, greetings } from "../testing/forms.js";

const AT = "2025-03-04T05:06:07.100Z";

/** A line before it makes the file a log, and has another time. */
const entryOf = (line: string) =>
  greetings(greeted({ "h1.log": `2025-03-04T05:00:00.000000000Z first\n${line}` }))[0];

const journal = (fields: object): string =>
  JSON.stringify({ __REALTIME_TIMESTAMP: `${Date.parse(AT)}000`, MESSAGE: "hello", ...fields });

test.each([
  ["Patroni", "2025-03-04 05:06:07,100 ERROR: hello", "error"],
  ["Python with a name", "2025-03-04 05:06:07,100 - app.db - CRITICAL - hello", "fatal"],
  ["Python with spaces", "2025-03-04 05:06:07,100 app.db WARNING hello", "warning"],
  ["log4j", "2025-03-04 05:06:07,100 [main] WARN  hello", "warning"],
  ["Kafka", "[2025-03-04 05:06:07,100] ERROR hello", "error"],
  ["slog", "2025/03/04 05:06:07.100 WARN hello", "warning"],
  ["nginx", "2025/03/04 05:06:07.100 [emerg] hello", "fatal"],
  ["MySQL", `${AT} 0 [Warning] hello`, "warning"],
  ["hclog", `${AT} [WARN]  hello`, "warning"],
  ["tracing", `${AT}  WARN hello`, "warning"],
  ["env_logger", `[${AT} ERROR app::db] hello`, "error"],
  ["PostgreSQL's end of a session", "2025-03-04 06:06:07.100 CET [7] a@b FATAL:  hello", "error"],
  ["PostgreSQL's end of a statement", "2025-03-04 05:06:07.100 UTC [7] ERROR:  hello", "warning"],
  ["PostgreSQL's end", "2025-03-04 05:06:07.100 UTC [7] PANIC:  hello", "fatal"],
  ["only a time", "[2025-03-04 05:06:07.100] hello", ""],
  ["a unit's output", journal({ PRIORITY: "6", _TRANSPORT: "stdout" }), ""],
  ["a container's output", journal({ PRIORITY: "3", CONTAINER_ID: "a1" }), ""],
  ["a priority that a program chose", journal({ PRIORITY: "3", _TRANSPORT: "stdout" }), "error"],
  ["Talos's kernel", `kern:     err: [${AT}]: hello`, "error"],
  ["Talos", `user: warning: [${AT}]: [talos] hello`, ""],
])("reads the time and the level of %s", (_, line, level) => {
  expect(entryOf(line)).toMatchObject({ host: "h1", at: AT, level, message: "hello" });
});

test.each([
  ["logrus on a terminal", `\x1b[31mERRO\x1b[0m[${AT}] hello      \x1b[31merror\x1b[0m="no way"`],
  ["zap's console", `${AT}\tERROR\thello\t{"error": "no way"}`],
  ["zap's console, pasted", `${AT}    error    raft    a/b.go:1    hello    {"error": "no way"}`],
  ["zap's console in seconds", `1.7410647671e+09\tdpanic\tsetup\thello\t{"error": "no way"}`],
  ["logfmt", `t=${AT} lvl=eror msg=hello err="no way"`],
  ["klog's JSON", `{"ts":${Date.parse(AT)},"caller":"a.go:1","msg":"hello","err":"no way"}`],
  ["pino", `{"level":50,"time":${Date.parse(AT)},"err":{"message":"no way"},"msg":"hello"}`],
  ["ECS", `{"@timestamp":"${AT}","log.level":"ERROR","message":"hello","error.message":"no way"}`],
  [
    "tracing",
    `{"timestamp":"${AT}","level":"ERROR","fields":{"message":"hello","error":"no way"}}`,
  ],
])("reads the error of %s", (_, line) => {
  const entry = entryOf(line);
  expect(entry).toMatchObject({ host: "h1", at: AT, level: "error", message: "hello" });
  expect(entry?.fields.err ?? entry?.fields.error).toBe("no way");
});

test.each([
  ["FATA[0003] hello", "fatal", "hello"],
  ["WARNING:root:hello", "warning", "hello"],
  ["[WARNING] hello", "warning", "hello"],
  ["FATAL:  hello", "error", "hello"],
  ["FATAL: hello", "fatal", "hello"],
  ["panic: hello", "fatal", "panic: hello"],
  ["INFO: task hello:7 blocked", "", "INFO: task hello:7 blocked"],
  ["ERRORS are hello", "", "ERRORS are hello"],
  ["2025-03-04T06:06:07+01:00 ERROR pool: hello", "error", "pool: hello"],
])("%s has the level %j, and names no host", (line, level, message) => {
  expect(entryOf(line)).toMatchObject({ host: "h1", level, message });
});
