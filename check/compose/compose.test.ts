// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose
import { chmodSync, mkdirSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { formatDiagnostic } from "../../core/kernel/index.js";
import { buildImage } from "../../sim/images/testing.js";
import { cluster } from "../cluster/index.js";
import { type ComposeOptions, readCompose, readComposeVersions } from "./index.js";

const { at, file } = scratch();
const images = { app: at("app.tar") };

afterAll(() => void vi.unstubAllEnvs());
beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  vi.stubEnv("OF_SHELL", "2");
  file("unset.env", "A=${NOWHERE}\nPASSWORD=pa$sw0rd");
  const settings = { Healthcheck: { Test: ["CMD", "true"], Interval: 7e9 } };
  await buildImage(images.app, { name: "app", layers: [{ "/a": "" }], settings });
});

test.each([
  ["privileged: true", /:4:5: error.*key privileged.*--without web/],
  ["mem_limit: 1g", /:4:.*warning.*key mem_limit.*untested/],
  ["ports: [70000]", /:4:.*error.*1 to 65535/],
  ["command: a 'b", /:4:.*error.*open quote/],
  ["user: ${WHO:?}", /:4:.*error.*required WHO/],
  ["env_file: missing", /:4:.*error.*no file missing/],
  ["depends_on: [web]", /:4:.*error.*cycle/],
  ["depends_on: [db]", /:4:.*error.*dependency on db/],
  ["network_mode: host", /:4:5: error.*key network_mode.*--without web/],
  ["volumes: [/dev/sda:/disk]", /:4:.*error.*mount of \/dev\/sda/],
  ["user: ${OF_SHELL:-1}", /:4:.*warning.*OF_SHELL, which your shell sets.*--env OF_SHELL/],
  ["environment: [OF_SHELL]", /:4:.*warning.*OF_SHELL, which your shell sets/],
  ["env_file: unset.env", /unset.env:1:.*warning.*unset variable NOWHERE/],
  ["env_file: unset.env", /unset.env:2:.*warning.*unset variable in line 2/],
  ["scale: 999999999", /error.*1 to 50/],
])("%j is reported with its line", (line, message) => {
  const text = `services:\n  web:\n    image: app\n    ${line}\nvolumes: { data: }`;
  const read = readCompose(file("compose.yaml", text), { images });
  expect((read.ok ? read.warnings : read.diagnostics).map(formatDiagnostic).join("\n")).toMatch(
    message,
  );
});

test("the faults begin after the health checks, and the client takes the ports in front", () => {
  const text = `services:
  db: { image: app, restart: always, ports: [5432] }
  web: { build: ., restart: always, scale: 2, ports: ["81-82:80"], depends_on: { db: { condition: service_healthy } } }
  admin: { privileged: true }`;
  const { scenario } = cluster()
    .compose(file("compose.yaml", text), {
      images: { ...images, web: images.app },
      without: ["admin"],
    })
    .workload({ write: "SET a {value}", read: "GET a" });
  expect(scenario).toMatchObject({
    duration: 101e6,
    faults: { budget: { from: 39e6, until: 71e6 } },
    workload: { ports: [81, 82] },
    procfile: { hosts: ["db", "web-1", "web-2"] },
  });
});

function messagesOf(path: string, options: ComposeOptions = { images }): string {
  const read = readCompose(path, options);
  return (read.ok ? read.warnings : read.diagnostics).map(formatDiagnostic).join("\n");
}

/** Calls a function on a machine without the real Docker. */
function withoutDocker<Value>(call: () => Value, programs = at("nowhere")): Value {
  const { PATH } = process.env;
  vi.stubEnv("PATH", programs);
  try {
    return call();
  } finally {
    vi.stubEnv("PATH", PATH);
  }
}

const WEB = "services: { web: { image: app, restart: always } }";

test.each([
  ["beside", "compose.override.yaml", WEB, "compose.override.yaml"],
  ["listed", ".env", "COMPOSE_FILE=compose.yaml:more.yaml", "more.yaml"],
])("a file that Compose would merge is named, and not read: %s", (folder, name, text, named) => {
  mkdirSync(at(folder));
  file(`${folder}/${name}`, text);
  expect(messagesOf(file(`${folder}/compose.yaml`, WEB))).toMatch(
    new RegExp(`warning.*${named}, which docker compose up would read`),
  );
  expect(messagesOf(file(`${folder}/other.yaml`, WEB))).toBe("");
});

test("overrides are refused without Compose, and their syntax errors have their own line", () => {
  const read = (text: string): string =>
    withoutDocker(() =>
      messagesOf(file("compose.yaml", WEB), { images, overrides: [file("more.yaml", text)] }),
    );
  expect(read(WEB)).toMatch(/error.*no Docker Compose.*Install it/);
  expect(read("services:\n\tweb:")).toMatch(/more.yaml:2:.*a tab/);
});

test.each([
  ["include: [part.yaml]", /no Docker Compose that could resolve include and extends/],
  ["include: [oci://example/part]", /compose.yaml:1:.*no file oci:.*on this machine/],
  ["services: { a: { extends: { file: none.yaml } } }", /compose.yaml:1:.*no file none.yaml/],
])("%s is refused without Compose", (text, message) => {
  file("part.yaml", WEB);
  expect(withoutDocker(() => messagesOf(file("compose.yaml", text)))).toMatch(message);
});

test("a missing image gets the commands that make its archive", () => {
  const text = "name: shop\nservices: { web: { build: . }, db: { image: postgres:17 } }";
  const messages = withoutDocker(() => messagesOf(file("compose.yaml", text), {}));
  expect(messages).toMatch(
    /--image web=web.tar .*docker compose -f \S+ build web && docker save -o web.tar shop-web/,
  );
  expect(messages).toMatch(
    /--image db=db.tar .*docker pull --platform linux\/amd64 postgres:17 && docker save -o db.tar postgres:17/,
  );
});

test("the images that a running engine lacks get one command, and need no archive", () => {
  mkdirSync(at("engine"));
  chmodSync(file("engine/docker", "#!/bin/sh\necho Error: No such image >&2; exit 1"), 0o755);
  const text = "services: { web: { build: ., image: a }, job: { image: a }, db: { image: b } }";
  const messages = withoutDocker(() => messagesOf(file("compose.yaml", text), {}), at("engine"));
  expect(messages.match(/no image.*/g)).toEqual([
    expect.stringMatching(/a or b in docker.*Run: docker compose .* build web && .* pull db$/),
  ]);
});

/** @param services - all get the same archive */
function containersOf(services: Record<string, object>, options: ComposeOptions = {}) {
  const read = readCompose(
    file("compose.yaml", JSON.stringify({ services, volumes: { data: {} } })),
    {
      images: Object.fromEntries(Object.keys(services).map((name) => [name, images.app])),
      ...options,
    },
  );
  if (!read.ok) throw new Error(read.diagnostics.map(formatDiagnostic).join("\n"));
  return read.value.containers.flatMap(({ program }) => program.container ?? []);
}

const db = { image: "postgres", ports: ["5432:5432"] };
const api = { build: "api", depends_on: ["db"] };
const proxy = { image: "nginx:1", ports: ["80:80"] };

test.each<[string, Record<string, object>, number[] | undefined, string[]]>([
  ["the front", { db, api: { ...api, ports: ["80:3000"], scale: 2 } }, undefined, ["api", "api"]],
  ["the given port", { db, api: { ...api, ports: ["80:3000"] } }, [5432], ["db"]],
  ["a port that is not published", { db, api }, [3000], ["api"]],
  [
    "the API behind a proxy",
    { db, page: { build: "page" }, api, proxy: { ...proxy, depends_on: ["page", "api"] } },
    undefined,
    ["api"],
  ],
  ["a service that only the proxy's settings name", { db, api, proxy }, [80], ["api"]],
])("prepare runs in %s", (_, services, ports, hosts) => {
  const prepared = containersOf(services, { prepare: "migrate", ports }).filter(
    ({ prepare }) => prepare === "migrate",
  );
  expect(prepared.map(({ name }) => name)).toEqual(hosts);
});

test("a published port makes its service the one that is tested, and the others dependencies", () => {
  const text = "services: { web: { image: app }, db: { image: postgres } }";
  const path = file("compose.yaml", text);
  const options = { images: { ...images, db: images.app }, publish: ["web:8000"] };
  const { scenario } = cluster()
    .compose(path, options)
    .workload({ write: "PUT /{key} {value}", read: "GET /{key}" });
  expect(scenario).toMatchObject({
    workload: { ports: [8000] },
    procfile: { dependencies: ["db"] },
  });
  expect(messagesOf(path, { ...options, publish: ["wbe:8000"] })).toMatch(
    /no service for the port wbe:8000.*web:PORT/,
  );
});

test.each([
  ["{ delay: 5s }", "no"],
  ["{ condition: on-failure }", "on-failure"],
])("the restart_policy %s replaces restart with %s", (given, policy) => {
  const text = `services: { web: { image: app, restart: always, deploy: { restart_policy: ${given} } } }`;
  expect(readCompose(file("compose.yaml", text), { images })).toMatchObject({
    value: { containers: [{ service: { policy } }] },
  });
});

test("an upgrade warns of a name to leave out that neither version has", () => {
  const upgradeTo = file("next.yaml", "services: { web: { image: app }, new: { image: app } }");
  const without = ["new", "typo"];
  const read = readComposeVersions(file("old.yaml", WEB), { images, upgradeTo, without });
  const found = read.ok ? read.warnings.map((each) => each.found) : [];
  expect(found.filter((each) => each.includes("leave out"))).toEqual([
    "nothing named typo to leave out",
  ]);
});

test("an override that the next checkout lacks is a gap of the upgrade", () => {
  for (const folder of ["merger", "first", "second"]) mkdirSync(at(folder));
  chmodSync(file("merger/docker", `#!/bin/sh\necho '${WEB}'`), 0o755);
  file("second/compose.yaml", WEB);
  const options = { images, upgradeTo: at("second"), overrides: [file("first/more.yaml", WEB)] };
  const gapsNow = () => {
    const path = file("first/compose.yaml", WEB);
    const read = withoutDocker(() => readComposeVersions(path, options), at("merger"));
    return read.ok ? read.value.upgrade?.version.gaps : read.diagnostics;
  };
  expect(gapsNow()).toEqual([expect.stringMatching(/without \S*second\/more.yaml/)]);
  file("second/more.yaml", WEB);
  expect(gapsNow()).toBeUndefined();
});
