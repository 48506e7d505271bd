import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import * as fc from "fast-check";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { cluster } from "../../check/cluster/index.js";
import { buildImage } from "../../sim/images/testing.js";
import {
  MADE_UP,
  revealKept,
  StartSecrets,
  secretsOf,
  withKeptValues,
} from "../../sim/scenario/index.js";
import { optionsFileText } from "../commands/check/project.js";
import {
  addSubjectOptions,
  type Options,
  readOptions,
  withoutSecrets,
  wordsOfPrograms,
} from "./options.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-secrets-"));
beforeEach(() => void vi.stubEnv("XDG_CACHE_HOME", join(folder, "cache")));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const SERVER = file("server.mjs", "");
const REQUESTS = { ports: [80], write: "PUT /{key} {value}", read: "GET /{key}" };

function read(words: readonly string[]): Options {
  const command = addSubjectOptions(
    new Command().exitOverride().configureOutput({ writeErr() {} }),
  );
  return readOptions(command.parse(words, { from: "user" }));
}

/** Only its place shows that it is a secret. */
const password = fc.stringMatching(/^Zq7x[a-zA-Z]{4,12}[!*~]?$/);

async function forAnyPassword(holds: (secret: string) => void): Promise<void> {
  await fc.assert(fc.property(password, holds), { seed: 1, numRuns: 2 });
}

test.each([
  ["--env", "STRIPE=§"],
  ["--env", "URL=postgres://app:§@db/app"],
  ["--env", "SECRET_KEY_BASE=plain-words"],
  ["--header", "X-Shop: §"],
  ["--header", "Authorization: Bearer §"],
  ["--header", "Cookie: a=1; b=§"],
  ["--setup", 'POST /login {"user":"ann","phrase":"§"}'],
  ["--setup", "POST /login?a=§ b=§"],
  ["--setup", "POST /login §"],
  ["--setup", "AUTH ann §"],
  ["--write", "PUT /{key}?api_key=§ {value}"],
  ["--read", "GET /Zq7x0123456789/{key}"],
  ["--step", 'POST /pay {"password":"§"}'],
  ["--tests", "curl -u ann:§ localhost"],
  ["--prepare", `psql -c "CREATE ROLE a PASSWORD '§'"`],
  ["--prepare", "ADMIN_PASSWORD='a §' make"],
  ["--arg", "--token=§"],
])("%s %s is printed with a reference, which reads back as the value", async (option, text) => {
  await forAnyPassword((secret) => {
    const options = read([option, text.replaceAll("§", secret)]);
    const words = wordsOfPrograms(withoutSecrets(options));
    expect(words.join() + optionsFileText(folder, options)).not.toMatch(/Zq7x|plain-words/);
    expect(read(words)).toEqual(options);
  });
});

test.each([
  ...[
    "BUG=lost-write",
    "PORT=8080",
    "NODE_ENV=production",
    "DATA=/var/lib/app",
    "DB=redis://db:6379/0",
    "TLS_KEY=./key.pem",
    "DB_PASSWORD=postgres",
    "USE_TOKEN=true",
  ].map((text) => ["--env", text]),
  ["--header", "Content-Type: application/x-www-form-urlencoded"],
  ["--header", "Authorization: Bearer {token}"],
  [
    "--setup",
    `POST /join {"email":"ann@example.com","password":"${MADE_UP.password}","phone":"${MADE_UP.phone}"}`,
  ],
  ["--write", `PUT /${MADE_UP.uuid}/{key} {"key":"greeting","sku":"AB-1234567","text":"{value}"}`],
  ["--prepare", "python3 manage.py migrate --password $PASSWORD"],
  ["--arg", "-run=TestV2Issue12345"],
])("%s %s is no secret", (option, text) => {
  const options = read([option, text]);
  expect(withoutSecrets(options)).toEqual(options);
});

test.each([
  ["--env", "Zq7x0123456789"],
  ["--setup", "POST https://example.com/login?a=Zq7x b=Zq7x"],
  ["--write", "curl -u ann:Zq7x localhost"],
])("the refusal of %s %s does not repeat the secret", (option, text) => {
  expect(() => read([option, text])).toThrow(/^(?!.*Zq7x).* is invalid/);
});

test("a scenario has references for the secrets of the library's options, a Procfile and a Compose file", async () => {
  const images = { app: join(folder, "app.tar") };
  await buildImage(images.app, { name: "app", layers: [{ "/a": "" }] });
  await forAnyPassword((secret) => {
    const environment = { STRIPE: secret };
    const line = `DB_PASSWORD=a${secret} node server.mjs $STRIPE --token b${secret}`;
    const services = {
      web: {
        image: "app",
        command: "node server.mjs",
        environment: { A: `x-$\{STRIPE}`, API_KEY: `c${secret}` },
      },
    };
    const clusters = [
      cluster().program("app.service", SERVER, { environment, args: [`--password=d${secret}`] }),
      cluster().procfile(file("Procfile", `web: ${line}`), { environment, prepare: line }),
      cluster().compose(file("compose.yaml", JSON.stringify({ services })), {
        environment,
        images,
      }),
    ];
    for (const each of clusters) {
      const { scenario } = each.workload({
        ...REQUESTS,
        read: `GET /{key}?a=${secret}`,
        headers: [`X-Shop: e${secret}`],
      });
      const text = JSON.stringify(scenario);
      expect(text).not.toContain("Zq7x");
      expect(secretsOf(scenario).reveal(text).replace('"x-', "STRIPE=")).toContain(
        `STRIPE=${secret}`,
      );
      expect(secretsOf(scenario).mask(`got ${secret}`)).toMatch(/^got \$\{KEPT_STRIPE_\w+\}$/);
    }
  });
});

test("containers and pods get references in their variables and commands", () => {
  const container = {
    environment: { MYSQL_ROOT_PASSWORD: "Zq7xa" },
    healthcheck: { test: ["CMD", "mysqladmin", "ping", "-pZq7xb"] },
    args: ["redis-cli", "-a", "Zq7xc"],
    env: [{ name: "API_TOKEN", value: { kind: "template", text: "Zq7xd" } }],
  };
  const text = JSON.stringify(new StartSecrets().within(container));
  expect(text).not.toContain("Zq7x");
  expect(JSON.parse(withKeptValues(text))).toEqual(container);
});

test("an earlier reference keeps its value, and another machine takes it from a variable", () => {
  const [first = "", second] = ["one1", "two2"].map((value) =>
    new StartSecrets().variable("API_KEY", value),
  );
  expect(withKeptValues(`${first} ${second}`)).toBe("one1 two2");
  vi.stubEnv("XDG_CACHE_HOME", join(folder, "other"));
  expect(JSON.stringify(revealKept(first))).toContain("the variable KEPT_API_KEY,");
  expect(read(["--env", `A=${first}`, "--env", "A=1"]).env).toEqual(["A=1"]);
  vi.stubEnv("KEPT_API_KEY", "three3");
  expect(withKeptValues(first)).toBe("three3");
});
