import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { cluster } from "../cluster/index.js";
import { namedDatabases, neededDatabases } from "../procfile/index.js";
import {
  hintsIn,
  migrationFor,
  migrationOnDemand,
  startFileIn,
  urlsInFiles,
  urlsInSettings,
} from "./index.js";

const { at } = scratch();
let projects = 0;

function project(files: Record<string, string>): string {
  const folder = at(`project${++projects}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test.each([
  [
    "Express with chained calls",
    "a.js",
    'app.use("/v1", v1); v1.use("/auth", auth);\nauth.route("/register")\n  .post((req) => req.body.text);',
    "/v1/auth/register",
  ],
  [
    "Express",
    "a.js",
    'app.use("/v1", v1); v1.use("/notes", notes); notes.post("/", (req) => req.body.text);',
    "/v1/notes",
  ],
  [
    "Flask",
    "a.py",
    'bp = Blueprint("n", __name__, url_prefix="/api")\n@bp.route("/notes", methods=["POST"])\ndef add(): data["text"]',
    "/api/notes",
  ],
  [
    "Django",
    "urls.py",
    'path("api/", include(router.urls))\nrouter.register(r"notes", Notes)\ntext = models.CharField()',
    "/api/notes/",
  ],
  [
    "Spring",
    "A.java",
    '@RequestMapping("/api") class A { private String text; @PostMapping(value = "/notes") void add() {} }',
    "/api/notes",
  ],
  ["Rails", "routes.rb", "resources :notes\nparams.permit(:text)", "/notes"],
  ["Go", "a.go", 'mux.HandleFunc("POST /notes", add)\nText string `json:"text"`', "/notes"],
  [
    ".NET",
    "A.cs",
    'app.MapPost("/notes", Add); class Note { public string text { get; set; } }',
    "/notes",
  ],
])("the source code of %s gives its route and its field", (_, file, text, path) => {
  const { paths, fields } = hintsIn(
    project({ [file]: text, "node_modules/b.js": 'app.post("/foreign")' }),
  );
  expect([paths.includes(path), fields.includes("text"), paths.includes("/foreign")]).toEqual([
    true,
    true,
    false,
  ]);
});

test("an account comes from the variables of one service, and a lone password is that of admin", () => {
  const web = { ADMIN_EMAIL: "a@b.c", ADMIN_PASSWORD: "one" };
  const { accounts } = hintsIn(project({ ".env": "" }), {}, [web, web, { ADMIN_PASS: "two" }]);
  expect(accounts.map(({ user, password }) => `${user} ${password}`)).toEqual([
    "a@b.c one",
    "admin one",
    "admin two",
    "admin admin",
  ]);
});

test("Django starts by manage.py, and migrates first unless its Procfile does", () => {
  const folder = project({
    "manage.py": "",
    "package.json": '{"scripts":{"start":"gulp"}}',
    Procfile: "release: python3 manage.py migrate",
  });
  expect(startFileIn(folder)).toBe(join(folder, "manage.py"));
  expect(migrationFor(join(folder, "manage.py"))).toContain("migrate");
  expect(migrationFor(join(folder, "Procfile"))).toBeUndefined();
});

const withScripts = (scripts: object) => ({ "package.json": JSON.stringify({ scripts }) });

test.each<[Record<string, string>, string | undefined]>([
  [{ "alembic.ini": "" }, "alembic upgrade head"],
  [withScripts({ "migration:create": "a", "migration:run": "b" }), "npm run migration:run"],
  [
    { ...withScripts({ migrate: "prisma migrate dev" }), "prisma/migrations/1.sql": "" },
    "npx prisma migrate deploy",
  ],
  [withScripts({ "migrate:down": "a" }), undefined],
  [{ "package.json": "{" }, undefined],
])("after a missing table, a project with %j gets the migration %s", (files, expected) => {
  const procfile = join(project({ Procfile: "web: node a.js", ...files }), "Procfile");
  expect(migrationFor(procfile)).toBeUndefined();
  expect(migrationOnDemand(procfile)).toBe(expected);
});

const SERVER = { Procfile: "web: node a.js", "a.js": "" };
const CALM = { vainPorts: [], refusal: "", detail: "" };

test.each([
  ["a port that nobody opens", [], { vainPorts: [6379, 9999] }, ["redis"]],
  ["a variable that is missing", [], { detail: "KeyError: 'DATABASE_URL'" }, ["postgres"]],
  [
    "a remote name in the source",
    [],
    { detail: "the host name far.example.com" },
    ["mysql://shop@far.example.com:6543/sales"],
  ],
  [
    "an account that is refused",
    ["postgres"],
    { refusal: 'me@api FATAL:  role "me" does not exist' },
    ["postgres://me@localhost/api"],
  ],
  [
    "a driver that insists on TLS",
    ["postgres"],
    { detail: "pq: SSL is not enabled on the server" },
    ["postgres://localhost?sslmode=require"],
  ],
  [
    "SQLAlchemy's refusal of the short scheme",
    ["postgres"],
    { detail: "NoSuchModuleError: Can't load plugin: sqlalchemy.dialects:postgres" },
    ["postgresql://localhost"],
  ],
  [
    "an account that is refused to a named driver",
    ["postgresql+psycopg://localhost"],
    { refusal: 'me@api FATAL:  role "me" does not exist' },
    ["postgresql+psycopg://me@localhost/api"],
  ],
  ["any other failure", [], { detail: "404" }, []],
])("the databases after %s", (_, databases, symptoms, expected) => {
  const folder = project({
    ...SERVER,
    "a.js": 'connect("mysql://shop:secret@far.example.com:6543/sales")',
  });
  expect(
    neededDatabases(
      join(folder, "Procfile"),
      { databases },
      { ...CALM, ...symptoms },
      urlsInFiles(folder),
    ),
  ).toEqual(expected);
});

test("settings name a database, unless that is a comment or a line may be it", () => {
  const settings =
    "#url=jdbc:postgresql://old/x\nspring.datasource.url = jdbc:mysql://localhost:3306/notes?useSSL=false";
  const folder = project({
    ...SERVER,
    ".env": "CACHE=redis://c",
    "src/application.properties": settings,
    Other: "web: node a.js\ndb: node a.js",
  });
  expect(namedDatabases(join(folder, "Procfile"), {}, urlsInSettings(folder))).toEqual([
    "mysql://localhost:3306/notes",
    "redis",
  ]);
  expect(namedDatabases(join(folder, "Other"), {}, urlsInSettings(folder))).toEqual([]);
});

test.each([
  ["behind the application", "web: node a.js\ndb: node db.js", 5000, "PUT / {value}", ["db"]],
  [
    "to which the client writes",
    "web: node a.js\ndb: node db.js",
    7000,
    "PUT / {value}",
    undefined,
  ],
  [
    "that the client may mean with another protocol",
    "web: node a.js\ndb: node db.js",
    6379,
    "SET a {value}",
    undefined,
  ],
  ["alone", "db: node db.js", 1, "PUT / {value}", undefined],
])("whether a database %s is a dependency", (_, Procfile, port, write, dependencies) => {
  const folder = project({ ...SERVER, Procfile, "db.js": "listen(7000)" });
  const { scenario } = cluster()
    .procfile(join(folder, "Procfile"))
    .workload({ ports: [port], write, read: "GET /" });
  expect(scenario.procfile?.dependencies).toEqual(dependencies);
});
