/** Compares our reading of Compose files with that of the real `docker-compose config`. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, relative, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { formatDiagnostic } from "../../core/kernel/index.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { ComposeFile } from "./file.js";
import { surveyCompose } from "./index.js";
import { type Service, servicesOf } from "./services.js";

const { at } = scratch();

type Files = Readonly<Record<string, string>>;

/** In these texts, % stands for a dollar sign. */
const web = (keys: string, rest = ""): string =>
  `services:\n  web:\n    image: app\n    ${keys.trim().split(/\n\s*/).join("\n    ")}\n${rest}`;

const NUMBERS =
  `1234567890123456789 18446744073709551615 123456789012345678901234 0022 089 0o17 0x1F -0x1F 0b11 +1 -0 0
  1_000 1.10 .5 5. 1e3 1.5e10 0.00001 0.0001 999999.5 1000000.0 1e999 1:30 1.2.3 True yes "0022" 2023-05-15
  2023-5-1 2023-02-30 2023-05-15T01:02:03Z 2023-05-15T01:02:03.50+02:00 2023-05-15T01:02:03`.split(
    /\s+/,
  );

const PROJECTS: Readonly<Record<string, Files>> = {
  "quotes, defaults and anchors": {
    ".env": `PIN=s3cr3t # comment\nFLAGS="-a 'b c'"\nEMPTY=\nexport RAW='%PIN'\nCOLON: a#b\n`,
    "app.env": `node.url=db://%PIN@db\nLINES="a\\n\\"b\\" \\%c"\nOLD=file\nPIN\n`,
    "compose.yaml": String.raw`
x-one: &one { image: one, user: a }
x-two: &two { image: two, working_dir: /two }
services:
  web:
    <<: [*one, *two]
    entrypoint: run %FLAGS "%FLAGS" a\ b '' "c\"d" && dropped
    env_file: [app.env, { path: missing, required: false }]
    environment: [OLD=new=1, RAW, COLON, "A=%{EMPTY:-%{PIN}x}%{EMPTY-y}%{PIN:+z}%%PIN", 'B=%{NONE:-{"a":1}}']
  tool: { image: tool, profiles: [tools] }`,
  },
  "PWD and HOME in .env": {
    ".env": "DATA=%{PWD}/data\nOWN=%{HOME}/data",
    "a.env": "HERE=%PWD",
    "compose.yaml": web(`volumes: ["%{DATA}:/data", "%{OWN}:/own"]\nenv_file: a.env`),
  },
  "the order of env files": {
    ".env": "PIN=outer",
    "a.env": "A=a1\nPIN=inner\nP=%PIN\nE=%OWN\nOWN=file\nF=%OWN\nAA=%A",
    "b.env": "B=%{A}-b\nA=a2\nC=%A\nD=%{NONE:-%P}\nA\nOWN\n",
    "compose.yaml": `services:
  web: { image: app, env_file: [a.env, b.env], environment: { OWN: own-%PIN } }
  other: { image: app, env_file: [b.env, a.env, .env] }`,
  },
  "numbers and dates": {
    "compose.yaml": `services:\n  web:\n    image: app\n    environment:\n${NUMBERS.map((each, i) => `      V${i}: ${each}\n`).join("")}`,
  },
  "!reset and !override": {
    "compose.yaml": web(`user: !reset a
      ports: !reset [80]
      command: !override [a]
      environment: { GONE: !reset x, KEPT: !!str 0022 }`),
  },
  "the name of the folder": {
    "a.env": "B=%COMPOSE_PROJECT_NAME",
    "compose.yaml": web("env_file: a.env\nenvironment: [A=%COMPOSE_PROJECT_NAME]"),
  },
  "a name of the project": {
    ".env": "STAGE=test",
    "compose.yaml": web("hostname: %COMPOSE_PROJECT_NAME", "name: shop-%STAGE"),
  },
  "a byte-order mark and the raw format": {
    ".env": "\uFEFFPIN=1",
    "a.env": "\uFEFFA=1",
    "raw.env": `# comment\nR="q" %A #x\n  S= t \nPIN\nNONE\n`,
    "compose.yaml": web("env_file: [a.env, { path: raw.env, format: raw }]"),
  },
  "secrets and configs without a file": {
    ".env": "PIN=s3cr3t",
    "compose.yaml": web(
      "secrets: [pin]\nconfigs: [{ source: text, target: /etc/text, mode: 0550, uid: '7' }]",
      "secrets: { pin: { environment: PIN } }\nconfigs: { text: { content: 'a %PIN %%b' } }",
    ),
  },
  "keys that change little": {
    "compose.yaml": web(
      `privileged: false
      network_mode: bridge
      group_add: [5, audio]
      volumes: ["data:/a:nocopy", { type: volume, source: data, target: /b, volume: { nocopy: true } }, /dev/null:/c]
      healthcheck: { test: x, interval: 1d, timeout: .5s, start_period: 1w }`,
      "volumes: { data: }",
    ),
  },
  "an override beside the file": {
    ".env": "PIN=s3cr3t\nDATA=./data\nPORT=81",
    "a.env": "FILE=%PIN",
    "compose.yaml": web(`user: a
      command: run %%HOME
      env_file: a.env
      ports: ["80:80"]
      volumes: ["%{DATA}:/data", ./old:/src]
      environment: { SYNC: 1, UMASK: 0022, GONE: x }`),
    "compose.override.yaml": `services:
  web:
    user: !reset
    ports: ["%{PORT}:80"]
    volumes: ["./new:/src:ro"]
    environment: { SYNC: 0, PIN: , URL: "db://%PIN", GONE: !reset }
  more: { image: "app:%{TAG:-1}" }`,
  },
  "two overrides, of which Compose takes one": {
    "docker-compose.yml": web("user: a"),
    "compose.override.yaml": web("user: b"),
    "compose.override.yml": web("user: c"),
    "docker-compose.override.yml": web("user: d"),
  },
  "COMPOSE_FILE in .env": {
    ".env": "COMPOSE_FILE=compose.yaml:more.yaml:last.yaml",
    "compose.yaml": web("user: a"),
    "compose.override.yaml": web("hostname: unread"),
    "more.yaml": web("user: b\nworking_dir: /b"),
    "last.yaml": web("user: c"),
  },
  "extends, also from another folder": {
    ".env": "OWN=./own\nFAR=/srv/far\nNAME=data",
    "base/a.env": "A=of-base",
    "compose.yaml": `services:
  web: { extends: { file: base/common.yaml, service: middle }, volumes: ["%{OWN}:/own"] }
  twin: { extends: web, user: twin }
volumes: { data: }`,
    "base/common.yaml": `services:
  middle: { extends: root, environment: { B: "%{NAME}" } }
  root:
    image: app
    env_file: "%{FILE:-a.env}"
    volumes: [./src:/src, "%{DATA:-./data}:/data", "%{NAME}:/named", { type: bind, source: "%{FAR}", target: /far }]`,
  },
  "included projects with their own variables": {
    ".env": "TAG=outer",
    "compose.yaml": web(
      'environment: { PIN: "%{PIN:-none}" }',
      "include: [db/part.yaml, { path: more.yaml, project_directory: db, env_file: more.env }]",
    ),
    "db/.env": "PIN=s3cr3t\nTAG=inner\nDATA=./data",
    "db/db.env": "URL=db://%PIN",
    "db/part.yaml": `include: [deep/part.yaml]
services:
  db: { image: "db:%TAG", env_file: db.env, environment: [PIN], volumes: ["%{DATA}:/data", ../up:/up] }`,
    "db/deep/part.yaml":
      'services: { deep: { image: a, command: "run %PIN", volumes: [.:/here] } }',
    "more.env": "WHO=more",
    "more.yaml": 'services: { more: { image: a, user: "%WHO", volumes: [./x:/x] } }',
  },
};

const SAME_KEYS = ["image", "user", "group_add", "working_dir", "hostname", "entrypoint"];
const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 6e4, h: 36e5 };

const msOf = (duration = ""): number =>
  [...duration.matchAll(/([\d.]+)([a-z]+)/g)].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * Number(UNITS_MS[unit]),
    0,
  );

function ourView({ container, args, keys }: Service): unknown {
  const { healthcheck: health, volumes = [], files = [], environment } = container;
  return {
    ...Object.fromEntries(SAME_KEYS.map((key) => [key, Object(container)[key]])),
    command: args,
    environment,
    ports: (keys.ports ?? []).map(({ published, target }) => [published?.first, target.first]),
    volumes: volumes.map((mount) => {
      const { source, target, read_only, nocopy } = Object(mount);
      return {
        source: mount.type === "bind" ? resolve(source) : source,
        target,
        read_only,
        nocopy,
      };
    }),
    files,
    times: [health?.interval_ms ?? 0, health?.timeout_ms ?? 0, health?.start_period_ms ?? 0],
  };
}

/** @param project - the output of Compose, which does not print the values of secrets */
function theirView(name: string, project: unknown): unknown {
  const { services, configs } = Object(project);
  const keys = services[name];
  const each = (key: string) => [keys[key] ?? []].flat();
  return {
    ...Object.fromEntries(SAME_KEYS.map((key) => [key, keys[key] ?? undefined])),
    command: each("command"),
    environment: keys.environment ?? {},
    ports: each("ports").map(({ published, target }) => [Number(published), target]),
    volumes: each("volumes").map(({ source, target, read_only, volume }) => {
      return { source, target, read_only, nocopy: volume?.nocopy };
    }),
    files: [
      ...each("secrets").map(({ target }) => ({ target, content: "s3cr3t" })),
      ...each("configs").map(({ source, target, mode, uid }) => {
        const { content } = configs[source];
        return { target, content, mode: Number.parseInt(mode, 8), uid: Number(uid) };
      }),
    ],
    times: ["interval", "timeout", "start_period"].map((key) => msOf(keys.healthcheck?.[key])),
  };
}

function write(name: string, files: Files): { folder: string; path: string; text: string } {
  const folder = at(name.replace(/\W+/g, "_").replace(/^./, "A."));
  mkdirSync(folder);
  const texts = Object.entries(files).map(([file, text]) => {
    const written = { folder, path: join(folder, file), text: text.replaceAll("%", "$") };
    mkdirSync(dirname(written.path), { recursive: true });
    writeFileSync(written.path, written.text);
    return written;
  });
  const main = texts.find(({ path }) => /compose\.ya?ml$/.test(path));
  if (main === undefined) throw new Error(`${name} has no Compose file`);
  return main;
}

describe.skipIf(whyNot("docker-compose"))("Orrery reads as docker compose config does:", () => {
  beforeAll(() => {
    // The same program must merge the overrides, and not the plugin of an installed Docker.
    const folders = (process.env.PATH ?? "").split(delimiter);
    vi.stubEnv(
      "PATH",
      folders.find((each) => existsSync(join(each, "docker-compose"))),
    );
  });
  afterAll(() => void vi.unstubAllEnvs());

  test.each(Object.entries(PROJECTS))("%s", (name, files) => {
    const { folder, path, text } = write(name, files);
    const printed = execFileSync("docker-compose", ["config", "--format", "json"], {
      cwd: folder,
      env: { ...process.env, PWD: folder },
      encoding: "utf8",
      stdio: "pipe",
    });
    const project = JSON.parse(printed.replaceAll("$$", "$"));
    const file = new ComposeFile(text, path, { overrides: surveyCompose(path).overrides });
    const services = servicesOf(file);
    const result = file.result(null);
    expect(result.ok ? [] : result.diagnostics.map(formatDiagnostic)).toEqual([]);
    const ours = JSON.stringify(
      Object.fromEntries(services.map((one) => [one.name, ourView(one)])),
    );
    expect(JSON.stringify([ours, file.dotenvs])).not.toContain("s3cr3t");
    const { secrets } = file;
    expect(
      JSON.parse(ours, (_, value) => (typeof value === "string" ? secrets.reveal(value) : value)),
    ).toEqual(
      Object.fromEntries(
        Object.keys(project.services).map((one) => [one, theirView(one, project)]),
      ),
    );
  });

  test("a service of an included file is left out, or refused with its line in that file", () => {
    const { folder, path, text } = write("included", {
      "compose.yaml": web("user: a", "include: [tools/part.yaml]"),
      "tools/part.yaml": "services:\n  agent:\n    image: agent\n    pid: host",
    });
    expect(surveyCompose(path).unrelated).toEqual(["agent"]);
    const file = new ComposeFile(text, path, {});
    servicesOf(file);
    const position = { file: relative(".", join(folder, "tools/part.yaml")), line: 4 };
    expect(file.result(null)).toMatchObject({ diagnostics: [{ found: "the key pid", position }] });
  });

  test("a key that an override adds is refused with its line in that file", () => {
    const { folder, path, text } = write("refused", {
      "compose.yaml": web("user: a"),
      "more.yaml": web("hostname: a\npid: host"),
    });
    const more = relative(".", join(folder, "more.yaml"));
    const file = new ComposeFile(text, path, { overrides: [more] });
    servicesOf(file);
    expect(file.result(null)).toMatchObject({
      diagnostics: [{ found: "the key pid", position: { file: more, line: 5 } }],
    });
  });
});
