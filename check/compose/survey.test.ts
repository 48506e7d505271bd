import { mkdirSync } from "node:fs";
import { relative } from "node:path";
import { expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { surveyCompose } from "./index.js";

const { at, file } = scratch();

const surveyOf = (services: object): ReturnType<typeof surveyCompose> =>
  surveyCompose(file("compose.yaml", JSON.stringify({ services })));

const web = { build: ".", ports: ["80:80"] };
const db = { image: "mariadb:11" };
const admin = { image: "phpmyadmin/phpmyadmin", depends_on: ["db"] };
const other = { image: "example/other" };

const socket = { volumes: ["/var/run/docker.sock:/var/run/docker.sock"] };
const traefik = { image: "traefik:v3", ports: ["80:80"] };

file("web.env", "MAIL_URL=smtp://mail:1025");

test.each<[string, object, string[]]>([
  [
    "tools go, whatever their keys",
    { web, db, admin, ci: { image: "jenkins/jenkins:lts", privileged: true } },
    ["admin", "ci"],
  ],
  ["a database that nothing names stays", { web, db, search: { image: "elasticsearch:8" } }, []],
  ["an unknown image that nothing names goes", { web, other }, ["other"]],
  ["one that uses the database stays", { web, db, other: { ...other, links: ["db:sql"] } }, []],
  ["one that a variable names stays", { web: { ...web, environment: ["A=other:1"] }, other }, []],
  ["a part of a word is no name", { web: { ...web, command: "run another" }, other }, ["other"]],
  [
    "an alias in the command counts",
    { web: { ...web, command: ["--peer=http://Far"] }, other: { ...other, container_name: "far" } },
    [],
  ],
  ["an env_file counts", { web: { ...web, env_file: "web.env" }, mail: { image: "mailpit" } }, []],
  ["a proxy in front stays", { web, front: { image: "nginx", depends_on: { web: {} } } }, []],
  ["the only way in stays", { web: { build: "." }, front: { image: "caddy:2" } }, []],
  ["the application may be an image", { other, db, admin }, ["admin"]],
  [
    "a proxy with Docker's socket goes",
    { web: { build: "." }, a: { ...traefik, ...socket } },
    ["a"],
  ],
  ["a built one too", { web, traefik: { build: "traefik", ...socket } }, ["traefik"]],
  [
    "and one that reaches the socket through another",
    { web: { build: "." }, a: { ...traefik, command: "tcp://b:2375" }, b: { ...other, ...socket } },
    ["a", "b"],
  ],
  [
    "a backup with a refused key goes",
    { web, db, backup: { ...other, depends_on: ["db"], devices: ["/dev/fuse"] } },
    ["backup"],
  ],
  ["a helper of an image goes", { other, heal: { image: "autoheal", ...socket } }, ["heal"]],
  ["but not if it is needed", { web: { ...web, links: ["a"] }, a: { ...other, ...socket } }, []],
  [
    "a built runner of browser tests goes",
    { web, db, e2e: { build: "e2e", ipc: "host", links: ["db"] } },
    ["e2e"],
  ],
  [
    "also if it publishes its report",
    { web, e2e: { build: ".", ipc: "host", depends_on: ["web"], ports: ["9323:9323"] } },
    ["e2e"],
  ],
  [
    "and any other built caller",
    { web, crawl: { build: "c", ipc: "host", depends_on: ["web"] } },
    ["crawl"],
  ],
  ["but no worker", { web, db, job: { build: ".", ipc: "host", depends_on: ["web", "db"] } }, []],
  ["a part of the application stays", { web, worker: { build: ".", privileged: true } }, []],
  ["an image that is the application stays", { db, other: { ...other, ...socket } }, []],
  [
    "a dashboard with a port of its own goes",
    {
      app: { ...other, ports: ["80:80"] },
      dash: { image: "example/dash", ports: ["81:81"], ...socket },
    },
    ["dash"],
  ],
  [
    "but not the only one that uses the database",
    {
      db,
      side: { image: "example/side", ports: ["81:81"] },
      app: { ...other, ports: ["80:80"], links: ["db"], ...socket },
    },
    [],
  ],
  [
    "nor a worker with the application's image",
    {
      db,
      app: { ...other, ports: ["80:80"], links: ["db"] },
      worker: { ...other, links: ["db"], ...socket },
    },
    [],
  ],
  ["an inactive profile is not named", { web, admin: { ...admin, profiles: ["a"] } }, []],
])("%s", (_, services, unrelated) => {
  expect(surveyOf(services)).toEqual({ hasApplication: true, unrelated, overrides: [] });
});

test("a file of databases and tools has no application", () => {
  expect(surveyOf({ db, admin, store: { image: "redis:7" } }).hasApplication).toBe(false);
});

test.each([
  "",
  "a: [",
  "- a",
  "services: 1",
  "services: [a]",
  "services: { a: , b: 1, c: { image: [], environment: [[], ~], networks: [~], volumes: [~], env_file: [~] } }",
])("the invalid file %j is left to the reader", (text) => {
  const survey = surveyCompose(file("compose.yaml", text));
  expect(survey).toEqual({ hasApplication: true, unrelated: [], overrides: [] });
});

test("an override is named even if Compose is not there to merge it", () => {
  mkdirSync(at("two"));
  const override = file("two/compose.override.yml", "services: {}");
  vi.stubEnv("PATH", at("nowhere"));
  const survey = surveyCompose(file("two/compose.yaml", "services: { db: { image: redis } }"));
  vi.unstubAllEnvs();
  expect(survey).toEqual({
    hasApplication: true,
    unrelated: [],
    overrides: [relative(".", override)],
  });
});
