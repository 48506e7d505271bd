import { expect, test } from "vitest";
import { concealRequest } from "./requests.js";
import { referenceTo, Secrets } from "./secrets.js";

const KEY = 'k3y/Wq+9 "é<x>&=Zp7';
const values = {
  KEY,
  URL: "postgres://app:p%40ss-Vn41x@db/app",
  PLAIN: "postgres://postgres:postgres@db/app",
  DSN: "app:dsn-Rt55q@tcp(db)/app",
  AUTH: "Bearer tok-Hh82m",
  HOOK: "/hooks/Ab12cd34",
  NAME: "DOTENV_NAME",
  SHORT: "abc",
};
const secrets = new Secrets([{ prefix: "DOTENV", values }]);
const base64 = (text: string): string => Buffer.from(text).toString("base64");

test.each([
  KEY,
  encodeURIComponent(KEY),
  new URLSearchParams({ a: KEY }).toString(),
  JSON.stringify({ a: KEY }),
  ...["", "a:", "ab:", "abc:"].flatMap((user) => [base64(user + KEY), base64(`${user + KEY}\n`)]),
  "p%40ss-Vn41x",
  "p@ss-Vn41x",
  base64("app:p@ss-Vn41x"),
  "dsn-Rt55q",
  "tok-Hh82m",
])("%s is masked, and can be revealed again", (text) => {
  const masked = secrets.mask(`(${text})`);
  expect(masked).toMatch(/^\(.{0,6}\$\{DOTENV_[\w.-]+\}.{0,5}\)$/);
  expect(secrets.mask(masked)).toBe(masked);
  expect([masked].map(secrets.reveal)).toEqual([`(${text})`]);
});

test("the beginning of a secret is masked at the end of a text that was cut", () => {
  expect(secrets.hideCut("GET /a?t=tok-Hh82")).toBe(`GET /a?t=$\{DOTENV_AUTH.token}`);
});

test("ordinary words stay", () => {
  const text = "postgres: app is ready, abc";
  expect(secrets.mask(text)).toBe(text);
});

test("a request stays one when its path is a secret", () => {
  expect(concealRequest("PUT /hooks/Ab12cd34/{key} {value}", secrets)).toBe(
    `PUT /$\{DOTENV_HOOK.path}/{key} {value}`,
  );
});

const named = (name: string) => referenceTo("DOTENV", name);

test.each([
  [true, "postgres-42", `postgres at 127.0.0.1 refuses ${named("PASSWORD")}`],
  [true, "postgres", `${named("DRIVER")} at 127.0.0.1 refuses ${named("DRIVER")}`],
  [false, "postgres-42", `${named("DRIVER")} at ${named("HOST")} refuses ${named("PASSWORD")}`],
])("with showsCommon %s and the password %s, an error reads: %s", (shows, PASSWORD, expected) => {
  const own = { DRIVER: "postgres", HOST: "127.0.0.1", PASSWORD };
  const known = new Secrets([{ prefix: "DOTENV", values: own }], { showsCommon: shows });
  expect(known.mask(`postgres at 127.0.0.1 refuses ${PASSWORD}`)).toBe(expected);
  expect(known.reveal(named("HOST"))).toBe("127.0.0.1");
});
