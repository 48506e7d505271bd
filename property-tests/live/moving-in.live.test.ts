/** The update service, judged by Nebraska 30a488d8, its Terraform provider d8bf650, and download_sysext of ue-rs 3165df4. */

import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { send } from "../../adapters/protocols/web/testing/client.js";
import { listening, proxyTo } from "../../adapters/update-service/testing/loopback.js";
import { PATIENT } from "../../adapters/update-service/testing/mock-peer.js";
import {
  downloadsOf,
  type Files,
  failEverywhere,
  offerFor,
  record,
  servingFiles,
  variedChecks,
} from "../../adapters/update-service/testing/moving-in.js";
import {
  APP,
  CHANNEL,
  checkIn,
  FLOORS,
  GROUP,
  hashOf,
  packageOf,
  publish,
  type Script,
  scriptFor,
} from "../../adapters/update-service/testing/served.js";
import { orrery, scratch, spawned } from "../../bin/testing/program.js";
import { serviceForTest } from "../../bin/testing/service-with-release.js";
import { FLATCAR_APP_ID } from "../../core/operate/update-server/index.js";
import { freePorts } from "./etcd-server.js";
import { idOf, Terraform } from "./nebraska-terraform.js";
import { PostgresServer } from "./postgres-server.js";
import { signedPayload } from "./signed-payload.js";

function program(variable: string): string {
  if (!process.env[variable]) console.log(`skipped: ${variable} names no program`);
  return process.env[variable] ?? "";
}

const NEBRASKA = program("ORRERY_NEBRASKA");
const PROVIDER = program("ORRERY_NEBRASKA_PROVIDER");
const DOWNLOAD_SYSEXT = program("ORRERY_DOWNLOAD_SYSEXT");

const { at, file } = scratch();

const SUFFIX = "s3cret";

test.runIf(DOWNLOAD_SYSEXT)(
  "download_sysext verifies extensions from the mirror, with the upstream switched off",
  async () => {
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
    const signed = (name: string) =>
      signedPayload(Buffer.from(`image of ${name}`), privateKey).toString("base64");
    const listed = { "update.gz": signed("update"), "oem-qemu.gz": signed("oem-qemu") };
    const files = { ...listed, "flatcar-zfs.gz": signed("flatcar-zfs") };
    const [server, upstream] = [await servingFiles(files), await serviceForTest(at("upstream"))];
    await publish(upstream, "2.0.0", { ...downloadsOf(listed), url: "http://files.test/2.0.0/" });
    const proxy = await proxyTo({ "updates.test": upstream.url, "files.test": server.url });
    vi.stubEnv("http_proxy", proxy.url);
    const own = await serviceForTest(
      at("mirror"),
      ...["--upstream", "http://updates.test/v1/update/", "--upstream-releases", "publish"],
      ...["--upstream-mirror", "--upstream-extra", "flatcar-zfs.gz"],
    ).finally(() => vi.unstubAllEnvs());
    await expect
      .poll(async () => (await own.api(`GET ${CHANNEL}`)).package?.version, PATIENT)
      .toBe("2.0.0");
    await upstream.stop();
    for (const each of [server, proxy]) each.close();

    const key = file("key.pem", publicKey.export({ type: "spki", format: "pem" }));
    const download = async (reply: string, name: string): Promise<void> => {
      mkdirSync(at("out"), { recursive: true });
      // The words of flatcar-postinst.
      const words = [
        "-p",
        key,
        "-o",
        at("out"),
        "-n",
        `${name}.raw`,
        "-i",
        file("reply", reply),
        "-m",
        `*${name}.gz`,
        "-t",
      ];
      expect(await spawned(DOWNLOAD_SYSEXT, words).ended).toMatchObject({ code: 0 });
      expect(readFileSync(at(`out/${name}.raw`), "utf8")).toContain(`image of ${name}`);
    };
    const reply = await checkIn(own, "a");
    for (const name of ["oem-qemu", "flatcar-zfs"]) await download(reply, name);
    record("sysext", { files, reply: reply.replaceAll(own.url, "") });

    // Each hash in the encoding that the client doesn't read.
    const [payload, extra] = Object.values(listed).map((base64) =>
      Buffer.from(base64, "base64"),
    ) as [Buffer, Buffer];
    const { id } = (await own.api(`GET ${CHANNEL}`)).package;
    await own.edit(`${APP}/packages/${id}`, {
      hash: hashOf("sha1", payload, "hex"),
      flatcar_action: { sha256: hashOf("sha256", payload, "hex") },
      extra_files: [
        {
          name: "oem-qemu.gz",
          size: String(extra.length),
          hash: hashOf("sha1", extra, "hex"),
          hash256: hashOf("sha256", extra),
        },
      ],
    });
    await download(await checkIn(own, "a"), "oem-qemu");
  },
);

/** Runs Nebraska, with its syncer off, until the test ends. It hosts `files`. */
async function startNebraska(files: Files): Promise<Script & Record<"url" | "token", string>> {
  if (
    Object.values(networkInterfaces())
      .flat()
      .some((address) => !address?.internal)
  )
    throw new Error(
      "Nebraska listens on all addresses, so run this test in a network namespace with only loopback",
    );
  const database = await PostgresServer.create();
  onTestFinished(() => database.remove());
  mkdirSync(at("hosted"));
  for (const [name, base64] of Object.entries(files))
    writeFileSync(at(`hosted/${name}`), base64, "base64");
  mkdirSync(at("page"));
  file("page/index.html", "<!doctype html>");
  const [port] = await freePorts(1);
  const flags = {
    "auth-mode": "noop",
    port,
    "http-static-dir": at("page"),
    "api-endpoint-suffix": SUFFIX,
    "host-flatcar-packages": true,
    "flatcar-packages-path": at("hosted"),
  };
  const child = spawn(
    NEBRASKA,
    Object.entries(flags).map(([flag, value]) => `-${flag}=${value}`),
    {
      env: { NEBRASKA_DB_URL: `${database.url()}?sslmode=disable` },
      stdio: "ignore",
    },
  );
  onTestFinished(() => void child.kill("SIGKILL"));
  const url = `http://127.0.0.1:${port}`;
  await expect.poll(async () => (await send(url, "GET /health")).status, PATIENT).toBe(200);
  return { url, token: "", ...scriptFor(url, "") };
}

/** Stands before a server, and tells `note` of each exchange. */
const overhearing = (url: string, note: (line: string, body: string, reply: string) => void) =>
  listening(async (request, response) => {
    const [line, body] = [`${request.method} ${request.url}`, await text(request)];
    const { authorization = "", range } = request.headers;
    const reply = await send(url, line, {
      body: body || undefined,
      headers: { authorization, ...(range && { range }) },
    });
    note(line, body, reply.text);
    response
      .writeHead(reply.status, { "content-type": reply.headers["content-type"] ?? "" })
      .end(reply.text);
  });

/** A package in Terraform's words. */
const resourceOf = (version: string, arch: string): object => ({
  version,
  arch,
  url: `https://dl.test/${arch}/${version}/`,
  filename: "update.gz",
  size: "100",
  hash: hashOf("sha1", version),
  flatcar_action: { sha256: hashOf("sha256", version) },
});

const MANAGED = {
  resource: {
    nebraska_package: {
      amd: resourceOf("3600.0.0", "amd64"),
      arm: resourceOf("3600.0.0", "aarch64"),
      barred: { ...resourceOf("3700.0.0", "amd64"), channels_blacklist: [idOf("channel.amd")] },
      bare: { version: "3800.0.0", url: "https://dl.test/" },
    },
    nebraska_channel: {
      amd: { name: "managed", arch: "amd64", package_id: idOf("package.amd"), color: "#102030" },
      arm: { name: "managed", arch: "aarch64", package_id: idOf("package.arm") },
    },
    nebraska_group: {
      amd: { name: "managed", track: "managed", channel_id: idOf("channel.amd") },
      arm: {
        name: "managed-arm",
        track: "managed",
        channel_id: idOf("channel.arm"),
        policy_update_timeout: "1 days",
      },
      slow: {
        name: "slow",
        track: "slow",
        channel_id: idOf("channel.amd"),
        policy_max_updates_per_period: 7,
        policy_period_interval: "120 minutes",
      },
      safe: {
        name: "safe",
        track: "safe",
        channel_id: idOf("channel.amd"),
        policy_safe_mode: true,
      },
      off: {
        name: "off",
        track: "off",
        channel_id: idOf("channel.amd"),
        policy_updates_enabled: false,
        policy_office_hours: true,
        policy_timezone: "Europe/Berlin",
      },
      idle: { name: "idle" },
    },
  },
  data: { nebraska_channel: { beta: { name: "beta", arch: "amd64" } } },
};

/** Nebraska demands all of these. */
const addPackage = ({ api }: Script, app: string, version: string, more: object = {}) =>
  api(
    `POST ${app}/packages`,
    packageOf(version, {
      application_id: app.replace(/.*\//, ""),
      description: "",
      channels_blacklist: [],
      ...more,
    }),
  );

/** Adds floors, blacklists, hosted files and two applications. Returns the tracks, by the names that hosts have for the applications. */
async function enrich(nebraska: Script, hosted: Files): Promise<Record<string, string[]>> {
  const { api, edit } = nebraska;
  const { channels } = await api(`GET ${APP}`);
  for (const arch of [1, 2]) {
    const channel = (name: string): string =>
      channels.find((one: Record<string, unknown>) => one.name === name && one.arch === arch).id;
    const offer = async (name: string, version: string, more = {}) =>
      edit(`${APP}/channels/${channel(name)}`, {
        package_id: (await addPackage(nebraska, APP, version, { arch, ...more })).id,
      });
    for (const version of ["2500.0.0", "3000.1.0", "3300.0.0"].slice(arch - 1)) {
      const { id } = await addPackage(nebraska, APP, version, {
        arch,
        url: `https://dl.test/${arch}/${version}/`,
        channels_blacklist: [channel("alpha")],
      });
      await api(`PUT /api/channels/${channel("stable")}/floors/${id}`, {
        floor_reason: `needed by ${version}`,
      });
    }
    await offer("stable", "3510.2.0", { size: `${arch}000` });
    await offer("beta", "3520.0.0-rc.1", {
      ...downloadsOf(hosted),
      url: "http://nebraska.test/flatcar/",
    });
    await addPackage(nebraska, APP, "3530.0.0", { arch, url: "https://elsewhere.test/flatcar/" });
  }
  const oldGroupIds = [GROUP.replace(/.*\//, ""), "d112ec01-ba34-4a9e-9d4b-9814a685f266"];
  const tracks: Record<string, string[]> = {
    [`{${FLATCAR_APP_ID}}`]: [
      "stable",
      "stable",
      "beta",
      "alpha",
      "edge",
      "managed",
      "slow",
      "safe",
      "off",
      "unknown",
      ...oldGroupIds,
    ],
  };
  for (const [name, type, arch] of [
    ["agent", 4, 1],
    ["kiosk", 1, 3],
  ] as const) {
    const { id } = await api("POST /api/apps", { name, product_id: `io.example.${name}` });
    const app = `/api/apps/${id}`;
    const more = {
      type,
      arch,
      ...(type === 4 && { hash: hashOf("sha1", name, "hex"), extra_files: [] }),
    };
    const channel = await api(`POST ${app}/channels`, {
      name: "main",
      color: "",
      arch,
      application_id: id,
      package_id: (await addPackage(nebraska, app, "3100.0.0", more)).id,
    });
    const { id: _, track, ...policy } = await api(`GET ${GROUP}`);
    const group = await api(`POST ${app}/groups`, {
      ...policy,
      name: "all",
      channel_id: channel.id,
    });
    tracks[id.toUpperCase()] = [group.track];
    tracks[`io.example.${name}`] = [group.track];
  }
  return { ...tracks, "io.example.unknown": ["stable"] };
}

const VERSIONS = [
  "1.0.0",
  "2191.5.0",
  "2500.0.0",
  "2999.9.9",
  "3000.1.0",
  "3300.0.0+build",
  "3510.2.0",
  "3520.0.0-beta",
  "3600.0.0",
  "none",
];

test.runIf(NEBRASKA && PROVIDER)(
  "after an import, hosts get Nebraska's offers and Terraform plans nothing",
  async () => {
    const files = {
      "flatcar-3520.gz": btoa("payload"),
      "extrafile-3520-oem-qemu.gz": btoa("extension"),
    };
    const nebraska = await startNebraska(files);
    const terraform = new Terraform(at("managed"), PROVIDER);
    terraform.configure(MANAGED);
    await terraform.run("apply", nebraska);
    const tracks = await enrich(nebraska, files);

    const replies: Record<string, string> = {};
    const front = await overhearing(nebraska.url, (line, _, reply) => {
      if (line.startsWith("GET /api/")) replies[line.slice(4)] = reply;
    });
    const first = await orrery("update-service", "import", front.url, "--data", at("moved"));
    console.log(first.out, first.err);
    expect(first.code).toBe(0);
    const own = await serviceForTest(at("moved"), "--api-endpoint-suffix", SUFFIX);
    const checks: [string, string | null][] = [];
    for (const request of await variedChecks(tracks, VERSIONS, 1_000)) {
      const offer = await offerFor(nebraska.url, request, SUFFIX);
      expect(await offerFor(own.url, request, SUFFIX), request).toBe(offer);
      checks.push([request, offer]);
    }
    const offers = checks.flatMap(([, offer]) => offer ?? []);
    console.log(
      `${offers.length} of ${checks.length} checks got one of ${new Set(offers).size} offers`,
    );
    expect(new Set(offers).size).toBeGreaterThan(12);
    for (const path of [
      "",
      "/",
      "/wrong",
      `/${SUFFIX}`,
      `/${SUFFIX}/`,
      `/${SUFFIX}/more`,
      `/${SUFFIX}?a`,
      SUFFIX,
    ]) {
      const statusOf = async ({ url }: { url: string }) =>
        (
          await send(url, `POST /v1/update${path}`, {
            body: "",
            headers: { "content-type": "text/xml" },
          })
        ).status;
      expect(await statusOf(own), path).toBe(await statusOf(nebraska));
    }
    expect((await send(own.url, "GET /flatcar/flatcar-3520.gz")).text).toBe("payload");
    expect(await terraform.run("plan", own)).toContain("No changes");
    record("nebraska", { replies, files, checks });

    // More than a page, with each version twice.
    for (let minor = 0; minor < 300; minor++)
      for (const arch of [1, 2]) await addPackage(nebraska, APP, `4000.${minor}.0`, { arch });
    const [floor] = (await nebraska.api(`GET ${FLOORS}`)).packages;
    await nebraska.api(`PUT ${FLOORS}/${floor.id}`, { floor_reason: "another reason" });
    const again = () =>
      orrery(
        "update-service",
        "import",
        nebraska.url,
        "--into",
        own.url,
        "--into-token-file",
        file("token", own.token),
      );
    expect((await again()).out).toMatch(/packages +600 +0 .*channels +0 +1 /s);
    expect(await again()).toMatchObject({
      code: 0,
      out: expect.not.stringMatching(/^\w+s +([1-9]|0 +[1-9])/m),
    });
  },
);

test.runIf(PROVIDER)(
  "a release that always fails reaches two hosts of Terraform's groups, and no apply resumes it",
  async () => {
    const own = await serviceForTest(at("braked"), "--max-rate", "0");
    const made: { line: string; body: object; id: string }[] = [];
    const { url } = await overhearing(own.url, (line, body, reply) => {
      if (line.startsWith("POST"))
        made.push({ line, body: JSON.parse(body), id: JSON.parse(reply).id });
    });
    const tracks = ["a", "b", "c"];
    const terraform = new Terraform(at("groups"), PROVIDER);
    const apply = (more: object): Promise<string> => {
      const group = (name: string) => [
        name,
        { name, track: name, channel_id: idOf("channel.all"), ...more },
      ];
      terraform.configure({
        resource: {
          nebraska_package: { bad: resourceOf("2.0.0", "amd64") },
          nebraska_channel: {
            all: { name: "all", arch: "amd64", package_id: idOf("package.bad") },
          },
          nebraska_group: Object.fromEntries(tracks.map(group)),
        },
      });
      return terraform.run("apply", { url, token: own.token });
    };
    await apply({});
    expect(await failEverywhere(own, tracks, 1_000)).toBe(2);
    expect(await terraform.run("plan", own)).toContain("No changes");
    expect(await apply({})).toContain("0 changed");
    expect(await apply({ policy_update_timeout: "2 hours" })).toContain("3 changed");
    expect(await failEverywhere(own, tracks, 1_000)).toBe(0);
    expect((await own.api("GET /api/rollouts?status=halted")).totalCount).toBe(3);
    record("terraform", made);
  },
);
