import { appendFileSync, cpSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { type Cluster, cluster, linearizable } from "../cluster/index.js";

const { at } = scratch();
const STORE = new URL("testing/store.mjs", import.meta.url);
const HTTP = { ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" };
const REDIS = { ports: [5001], write: "SET {key} {value}", read: "GET {key}" };
const DELETES = { ...HTTP, delete: "DELETE /{key}" };
const UPDATES = { ...HTTP, update: HTTP.write };
const PAIR = { ...HTTP, ports: [5000, 5100] };

/** The lines are called etcd and second. */
function checkout(name: string, traits: string[]): string {
  cpSync(STORE, at(`${name}/store.mjs`));
  const lines = traits.map((trait, i) => `${["etcd", "second"][i]}: node store.mjs ${trait}`);
  writeFileSync(at(`${name}/Procfile`), lines.join("\n"));
  return at(`${name}/Procfile`);
}

const crashing = (host: string) =>
  cluster({
    etcd: false,
    duration: "50s",
    faults: { plan: [{ at: "10s", for: "1s", kind: "crash", host }] },
  });

const outcomeOf = (subject: Cluster): Promise<string> =>
  subject.check({ seed: 1, faults: "0", tested: true }).then(
    ({ workload }) =>
      `audited ${workload?.audited} ${workload?.unclear ?? workload?.limit ?? ""}`.trim(),
    ({ message }) => message,
  );

test.each([
  [[""], HTTP, /^audited 1/],
  [[""], REDIS, /^audited 1/],
  [["", ""], PAIR, /^audited 1/],
  [["", "lags"], PAIR, /^audited 1/],
  [["", "redirects"], PAIR, /^audited 1/],
  [["", "forwards"], PAIR, /^audited 1/],
  [
    ["forgets"],
    HTTP,
    /^the write "PUT .*", which etcd confirmed at .*, was lost\netcd removed it .* at store.mjs:12/,
  ],
  [["forgets"], REDIS, /^the write "SET .* was lost/],
  [["forgets", ""], PAIR, /^the write .* which etcd confirmed/],
  [["drops"], { ...DELETES, ...UPDATES }, /^audited 1$/],
  [["logs-once"], DELETES, /^the delete "DELETE .* was undone/],
  [["logs-once"], UPDATES, /^the update "PUT .* was lost/],
  [[""], { ...HTTP, delete: "POST /{key}" }, /does not show the effect of the delete/],
  [["locks"], { ...REDIS, setup: ["AUTH secret"] }, /^audited 1$/],
  [["locks"], { ...REDIS, setup: ["AUTH other"] }, /WRONGPASS .in the setup/],
  [["locks"], REDIS, /--setup 'AUTH/],
  [["refuses"], HTTP, /^audited 1$/],
  [["refuses forgets"], HTTP, /was lost.*although the write got "200 vq/s],
  [["defers"], HTTP, /^audited 1 "PUT .* got "202"/],
  [["limits"], HTTP, /^audited 0 the client hit a rate limit.*429/],
  [["limits"], { ...HTTP, read: "GET /page" }, /^audited 1$/],
  [["hangs"], HTTP, /^no new write .*no reply within 5 s/],
  [["hangs", ""], PAIR, /^etcd, which alone may have .* did not reply/],
  [["deaf", ""], PAIR, /^a server did not listen again/],
  [[""], { ...HTTP, ports: [5050] }, /no server listens on port 5050.*open ports: etcd:5000/s],
  [[""], { ...HTTP, read: "GET /v1/{key}" }, /no write could be read back.*"GET .v1.* got "404"/s],
  [[""], { ...HTTP, read: "GET /page" }, /^audited 1$/],
  [["", "strays"], PAIR, /second has not joined.*dialled port 5555/s],
])("the servers %j with %j give %s", async (traits, workload, outcome) => {
  expect(
    await outcomeOf(crashing("etcd").procfile(checkout("one", traits)).workload(workload)),
  ).toMatch(outcome);
});

test.each([
  ["", "node store.mjs joins", PAIR, { inFirstRun: true, runs: 0 }],
  ["", "node store.mjs joins", HTTP, { inFirstRun: true, runs: 0 }],
  ["full", "node store.mjs joins insists", PAIR, { inFirstRun: true, runs: 1 }],
  ["", "sleep 4 && node store.mjs joins leaves", PAIR, { inFirstRun: false, runs: 1 }],
  ["", "sleep 4 && node store.mjs joins", PAIR, null],
  ["", "sleep 10 && node store.mjs joins", HTTP, null],
  ["", "node store.mjs joins insists", PAIR, null],
  ["", "node store.mjs redirects", PAIR, null],
  ["", "node store.mjs", PAIR, null],
])("beside a server %j, %j with %j is idle: %j", async (trait, command, requests, idle) => {
  const procfile = checkout("one", [trait]);
  appendFileSync(procfile, `\nsecond: ${command}`);
  const subject = crashing("second").procfile(procfile).workload(requests);
  const { workload } = await subject.check({ seed: 1, faults: "0", tested: true });
  expect(workload?.idle ?? []).toMatchObject(idle ? [{ host: "second", ...idle }] : []);
});

test("the client reaches each copy of a program, and finds that they are not one register", async () => {
  const copies = crashing("app-1").program("app.service", STORE, {
    copies: 2,
    environment: { PORT: "5000" },
  });
  expect(await outcomeOf(copies.workload(HTTP))).toBe("audited 1");
  const shared = copies
    .workload({ ...HTTP, registers: true })
    .always("one register", linearizable());
  expect(await outcomeOf(shared)).toMatch(/^a stale read: app-\d returned/);
});

test("a write that is refused in a 200 is no operation of a register", async () => {
  const subject = crashing("etcd")
    .procfile(checkout("one", ["refuses"]))
    .workload({ ...HTTP, registers: true });
  expect(await outcomeOf(subject.always("one register", linearizable()))).toBe("audited 1");
});

test.each([
  ["", /^audited 1/],
  ["forgets", /which second confirmed.*was lost.*upgraded/s],
])(
  "an upgrade to a checkout that %j keeps the data beside the source: %s",
  async (trait, outcome) => {
    checkout("next", ["", trait]);
    const subject = crashing("etcd").procfile(checkout("first", ["", ""]), {
      upgradeTo: at("next"),
      rollback: false,
    });
    expect(await outcomeOf(subject.workload(PAIR))).toMatch(outcome);
  },
);

const BY_ID = { ports: [5000], write: "POST /notes text={value}", read: "GET /notes/{id}" };
const TOKEN = {
  ...BY_ID,
  setup: ["POST /login", "POST /signup"],
  headers: ["Authorization: {token}"],
};
const PAGES = {
  ...BY_ID,
  setup: ["GET /login", "POST /login csrf={csrf}"],
  read: "GET {location}",
};

test.each([
  ["", TOKEN, /^audited 1$/],
  ["", { ...TOKEN, write: "POST /{list} text={value}", read: "GET /{list}" }, /^audited 1$/],
  ["", { ...TOKEN, delete: "DELETE /notes/{id}" }, /^audited 1$/],
  ["pages", { ...PAGES, delete: "DELETE {location}" }, /^audited 1$/],
  ["pages", PAGES, /^audited 1$/],
  ["pages forgets", PAGES, /was lost.*the write got "303 .notes/s],
  ["open forgets", BY_ID, /was lost/],
  ["", BY_ID, /log in with --setup/],
  [
    "",
    { ...TOKEN, headers: ["Authorization: {jwt}"] },
    /setup has \{jwt\}.*"POST .signup" .* got "409/s,
  ],
  ["open", { ...BY_ID, read: "GET /notes/{slug}" }, /the write has no \{slug\}/],
])("the notes %j with %j give %s", async (traits, workload, outcome) => {
  cpSync(new URL("testing/notes.mjs", import.meta.url), at("notes/notes.mjs"));
  writeFileSync(at("notes/Procfile"), `web: node notes.mjs ${traits}`);
  expect(
    await outcomeOf(crashing("web").procfile(at("notes/Procfile")).workload(workload)),
  ).toMatch(outcome);
});

/** It goes to the first server, whichever it is given. */
const MODULE = `
export async function write({ key, value, servedBy }) {
  const url = "http://127.0.0.1:5000/" + key;
  servedBy("127.0.0.1", 5000);
  await fetch(url, { method: "PUT", body: value });
  return url;
}
export async function read({ receipt, servedBy }) {
  servedBy("etcd", 5000);
  return [await (await fetch(receipt)).arrayBuffer()];
}
export const update = write;
`;

test.each([
  ["", /^audited 1$/, MODULE],
  ["forgets", /which etcd confirmed .* was lost\netcd removed it .* at store.mjs:12/, MODULE],
  ["", /client.mjs failed outside of its calls .*oops/, `${MODULE} setTimeout(() => oops, 20e3);`],
  ["", /must export the functions write and read/, "export function write() {}"],
])("a module with a server that %j gives %s", async (trait, outcome, text) => {
  const subject = crashing("etcd").procfile(checkout("one", [trait, ""]));
  const client = at(`one/${text.length}-client.mjs`);
  writeFileSync(client, text);
  expect(await outcomeOf(subject.workload({ ports: [5100], client }))).toMatch(outcome);
});

test("a store that keeps only its last key is not told to use keys", async () => {
  const procfile = checkout("last", [""]);
  writeFileSync(
    at("last/store.mjs"),
    `import { createServer } from "node:http";
    import { text } from "node:stream/consumers";
    let data = {};
    createServer(async (request, reply) => {
      if (request.method === "PUT") data = { [request.url]: await text(request) };
      reply.end(data[request.url]);
    }).listen(5000);`,
  );
  expect(await outcomeOf(crashing("etcd").procfile(procfile).workload(HTTP))).toContain(
    "lose writes in normal operation",
  );
});
