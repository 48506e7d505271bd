import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { commandsOf } from "../procfile/index.js";
import { entriesIn, readStart, type StartOptions } from "./index.js";

const { at } = scratch();
let projects = 0;
const SOURCES = { "a.js": "", "api/a.js": "", "api/dist/a.js": "", "api/worker.js": "" };

/** Reads a new project. Each line has its commands as texts, with paths from the project's folder. */
function read(services: string, files: Record<string, string> = {}, options: StartOptions = {}) {
  const root = at(`project${++projects}`);
  const all = { ...SOURCES, "compose.yaml": `services:\n  ${services}`, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: name.startsWith("bin/") ? 0o755 : 0o644 });
  }
  const path = join(root, "compose.yaml");
  const environment = { PATH: `${root}/bin:/bin`, ...options.environment };
  const lines = readStart(path, { ...options, environment });
  if (!lines.ok) throw new Error(lines.diagnostics[0]?.found);
  const entries = entriesIn(path, options);
  const shown = (file: string): string =>
    file.includes("/bin/") ? basename(file) : relative(root, file);
  return {
    lines: lines.value,
    commands: lines.value.map((line) =>
      commandsOf(line)
        .map(({ file, args }) => [shown(file), ...args].join(" "))
        .join(" && "),
    ),
    folders: lines.value.map(({ directory }) => relative(root, directory)),
    warnings: lines.warnings.map(({ found }) => found),
    entries: entries?.ok ? entries.value : undefined,
  };
}

const TOOLS = Object.fromEntries(
  ["uvicorn", "python3", "flask", "fastapi", "psql"].map((name) => [`bin/${name}`, "#!/bin/sh"]),
);

test.each([
  ['WORKDIR /app\nCOPY . .\nCMD ["node", "/app/a.js"]', "a.js", ""],
  [
    "WORKDIR /app\nCOPY api/ .\nCOPY package*.json ./\ncmd node \\\n  a.js -x",
    "api/a.js -x",
    "api",
  ],
  ["WORKDIR /app\nCOPY api/dist ./dist\nCMD node dist/a.js", "api/dist/a.js", "api"],
  [
    "ARG DIR=api\nENV HOME_DIR /srv\nCOPY . $HOME_DIR\nWORKDIR $HOME_DIR/$DIR\nCMD node a",
    "api/a.js",
    "api",
  ],
  [
    'WORKDIR /b\nCOPY api .\nFROM node\nWORKDIR /c\nCOPY --from=0 /b/dist .\nCMD ["node", "a.js"]',
    "api/dist/a.js",
    "api/dist",
  ],
  ['ENTRYPOINT ["/sbin/tini", "--", "node"]\nCMD ["a.js", "a b"]', "a.js a b", ""],
  ['ENTRYPOINT ["sh", "/entrypoint.sh"]\nCMD ["node", "a.js"]', "a.js", ""],
  ['CMD ["./wait-for-it.sh", "db:5432", "--", "node", "a.js"]', "a.js", ""],
  ["RUN <<EOF\nCMD nothing\nEOF\n# CMD old\nCMD /opt/venv/bin/uvicorn a:app", "uvicorn a:app", ""],
])("the Dockerfile %j runs %s", (text, command, folder) => {
  const files = { ...TOOLS, Dockerfile: `FROM node\n${text}` };
  expect(read("web: { build: . }", files)).toMatchObject({
    commands: [command],
    folders: [folder],
  });
});

test.each([
  ["uvicorn a:app --reload --reload-dir src --port 80", "uvicorn a:app --port 80"],
  ["poetry run python manage.py runserver 0:80", "python3 manage.py runserver --noreload 0:80"],
  ["flask --app a run --debug", "flask --app a run --no-reload --debug"],
  ["fastapi dev a.py", "fastapi run a.py"],
  ["npx nodemon -L a.js", "a.js"],
  ['sh -c "yarn install && node a.js $$MODE"', "a.js fast"],
  ['["sh", "-c", "node a.js 1\\nnode a.js 2"]', "a.js 1 && a.js 2"],
  ["sh -c 'until true; do :; done; uvicorn a --reload'", "sh -c until true; do :; done; uvicorn a"],
])("the command %s runs as %s", (command, expected) => {
  const service = `web:\n    build: .\n    environment: [MODE=fast]\n    command: ${command}`;
  const files = { ...TOOLS, Dockerfile: "FROM node\nCMD other" };
  expect(read(service, files).commands).toEqual([expected]);
});

test("the keys of a build choose the folder, the file, the stage and its arguments", () => {
  const Other = `FROM node AS base\nARG N=1\nENV A=$N B="b c" PATH=/opt:$PATH
    FROM base AS dev\nCMD node a.js\nFROM base\nCMD node dist/a.js`;
  const build = "{ context: api, dockerfile: ../Other, target: dev, args: [N=2] }";
  const { commands, lines } = read(`web: { build: ${build}, environment: { B: d } }`, { Other });
  expect([commands, lines[0]?.environment]).toMatchObject([["api/a.js"], { A: "2", B: "d" }]);
  expect(lines[0]?.environment).not.toHaveProperty("PORT");
});

test("a mounted folder needs no build, and a volume exists before the start", () => {
  const { commands, lines } = read(`my_web:
    image: node
    working_dir: /app
    command: node a.js
    volumes: [./api:/app, /app/node_modules, /data, /app/uploads]
    environment: { UPLOAD_DIR: /app/uploads, PREFIX: /app }`);
  expect(commands).toEqual(["mkdir -p /data ./uploads && api/a.js"]);
  expect(lines).toMatchObject([
    { aliases: ["my_web"], environment: { UPLOAD_DIR: "./uploads", PREFIX: "/app" } },
  ]);
});

test("jobs run first in their order, and whatever is left out is named", () => {
  const { commands, warnings } = read(
    `seed: { build: api, command: node a.js seed, depends_on: [migrate] }
  migrate: { build: api, command: node a.js migrate }
  ui: { build: ui, ports: ["3000:3000"] }
  worker: { image: shop, command: node worker.js }
  beat: { image: shop, command: no-such-tool }
  api: { build: api, image: shop, ports: ["80:80"], depends_on: [search] }
  search: { image: solr }`,
    {
      "api/Dockerfile": 'FROM node\nENTRYPOINT ["./entrypoint.sh"]\nCMD ["./built"]',
      "api/package.json": '{"scripts":{"start":"node a.js"}}',
      "ui/Dockerfile": "FROM node\nCMD npm start",
      "ui/package.json": '{"scripts":{"start":"react-scripts start"}}',
    },
    { prepare: "node a.js prepare" },
  );
  const jobs = "api/a.js migrate && api/a.js seed && api/a.js prepare";
  expect(commands).toEqual([`${jobs} && api/a.js`, `${jobs} && api/worker.js`]);
  expect(warnings).toEqual([
    "the entrypoint entrypoint.sh, which is not run",
    "the service ui, which only serves pages",
    "the service search, which needs its image",
    "the command ./built for api",
    "the command no-such-tool for beat",
  ]);
});

test("the images of databases give their accounts, and their files of SQL run first", () => {
  const { entries, commands, warnings } = read(
    `web: { build: ., command: node a.js }
  pg:
    image: postgis/postgis:16
    environment: { POSTGRES_USER: shop }
    volumes: [./init:/docker-entrypoint-initdb.d]
  sql: { build: sql, environment: [MYSQL_DATABASE=sales] }
  cache: { image: "redis:7-alpine" }`,
    { ...TOOLS, "sql/Dockerfile": "FROM mysql:8", "init/1.sql": "", "init/2.sh": "" },
  );
  expect(entries?.databases).toEqual([
    "postgres://shop@pg/shop",
    "mysql://sql/sales",
    "redis://cache",
  ]);
  expect(commands).toEqual(["psql -qX -h 127.0.0.1 -U shop -d shop -f init/1.sql && a.js"]);
  expect(warnings).toEqual(["the script init/2.sh, which is not run"]);
});

test("no line has a value of .env or of an env_file, and a missing file is taken from its example", () => {
  const { lines, warnings } = read(
    `web:
    build: { context: ., args: { KEY: $KEY } }
    command: sh -c 'node a.js $KEY $$URL'
    env_file: web.env
    environment: { URL: "http://u:$KEY@x" }`,
    {
      Dockerfile: "FROM node\nARG KEY\nENV BUILT=$KEY",
      ".env": "KEY=first-secret\nUNUSED=1",
      "web.env.example": "TOKEN=second-secret",
    },
  );
  expect(JSON.stringify(lines)).not.toContain("-secret");
  expect(
    Object.keys(lines[0]?.environment ?? {})
      .sort()
      .join(),
  ).toBe("BUILT,HOME,PATH,TOKEN,URL");
  expect(warnings).toEqual([expect.stringMatching(/^no copy of .*web.env.example$/)]);
});
