// Cases of a server of grpc-js. app-1 serves and app-2 calls; `node grpc.mjs` does both on the real loopback.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import grpc from "@grpc/grpc-js";

const encode = (value) => Buffer.from(JSON.stringify(value));
const decode = (bytes) => JSON.parse(bytes);
const method = (name, requestStream = false, responseStream = false) => [
  name,
  {
    path: `/test.Test/${name}`,
    requestStream,
    responseStream,
    requestSerialize: encode,
    responseSerialize: encode,
    requestDeserialize: decode,
    responseDeserialize: decode,
  },
];
const unary = ["echo", "fail", "throws", "hang", "relay", "seen", "stop", "missing", "add", "big"];
const service = Object.fromEntries([
  ...unary.map((name) => method(name)),
  method("sum", true),
  method("count", false, true),
  method("flood", false, true),
  method("double", true, true),
]);
const Client = grpc.makeGenericClientConstructor(service, "Test");
const connect = (address, options) =>
  new Client(address, grpc.credentials.createInsecure(), options);

function metadataOf(...entries) {
  const metadata = new grpc.Metadata();
  for (const [key, value] of entries) metadata.add(key, value);
  return metadata;
}

const bind = (server, address) =>
  new Promise((done) =>
    server.bindAsync(address, grpc.ServerCredentials.createInsecure(), (error, port) =>
      done(error?.message ?? port),
    ),
  );

async function serve(address, say, options) {
  const server = new grpc.Server(options);
  const seen = [];
  let flooded = 0;
  server.addService(service, {
    echo(call, reply) {
      call.sendMetadata(metadataOf(["head", "h"]));
      const got = ["tag", "raw-bin", "token"].map((key) => call.metadata.get(key).map(String));
      reply(null, [call.request, ...got], metadataOf(["tail", "t"]));
    },
    fail: (_, reply) =>
      reply({ code: 5, details: "é 100%", metadata: metadataOf(["tail", "why"]) }),
    throws() {
      throw new Error("secret");
    },
    hang(call) {
      const limit = Number.isFinite(Number(call.getDeadline())) ? "deadline" : "none";
      call.on("cancelled", () => seen.push(`${call.request}: ${limit}`));
    },
    relay: (call, reply) => self.hang("child", { parent: call }, reply),
    seen: (_, reply) => reply(null, { cancelled: seen.splice(0), isHeldBack: flooded < 1000 }),
    big: (call, reply) => reply(null, "x".repeat(call.request)),
    add(call, reply) {
      say("added", call.request);
      reply(null, "done");
    },
    stop(call, reply) {
      if (call.request === "force") return void setTimeout(() => server.forceShutdown(), 50);
      server.tryShutdown(() => say("stopped"));
      setTimeout(() => reply(null, "finished"), 100);
    },
    sum(call, reply) {
      let sum = 0;
      call.on("data", (text) => (sum += text.length)).on("end", () => reply(null, sum));
    },
    count(call) {
      for (const n of [1, 2, 3]) call.write(n);
      if (call.request === "fail") call.emit("error", { code: 10, details: "enough" });
      else call.end();
    },
    async flood(call) {
      for (flooded = 0; flooded < 1000; flooded++)
        if (!call.write("x".repeat(1000))) await once(call, "drain");
      call.end();
    },
    double: (call) => call.on("data", (n) => call.write(2 * n)).on("end", () => call.end()),
  });
  const port = await bind(server, address);
  const self = connect(`127.0.0.1:${port}`);
  return { server, port };
}

/** All that the client sees of a call. */
function outcome(begin) {
  return new Promise((done) => {
    const got = [];
    const call = begin((error, reply) => error || got.push(reply));
    call.on("metadata", (metadata) => got.push(...metadata.get("head")));
    call.on("data", (message) => got.push(message)).on("error", () => {});
    call.on("status", ({ code, details, metadata }) => {
      // The texts of these two have times and addresses.
      const text = code === 4 || code === 14 ? "" : details;
      setTimeout(() => done([...got, code, text, ...metadata.get("tail")]), 5);
    });
  });
}

function sending(call, messages) {
  for (const message of messages) call.write(message);
  return call.end();
}

const within = (ms) => ({ deadline: Date.now() + ms });

async function calls(client, say) {
  const ask = (name, ...given) => outcome((reply) => client[name](...given, reply));
  const credentials = grpc.credentials.createFromMetadataGenerator((_, done) =>
    done(null, metadataOf(["token", "k"])),
  );
  const metadata = metadataOf(["tag", "a"], ["tag", "b"], ["raw-bin", Buffer.from("é")]);
  say("echo", await ask("echo", "hi", metadata, { credentials }));
  for (const name of ["fail", "throws", "missing"]) say(name, await ask(name, "x"));
  say("big reply", await ask("big", 5e6));
  say("big request", await ask("echo", "x".repeat(5e6)));
  const texts = Array(200).fill("x".repeat(1000));
  say("sum", await outcome((reply) => sending(client.sum(reply), texts)));
  say("count", await outcome(() => client.count("all")));
  say("count fails", await outcome(() => client.count("fail")));
  say("double", await outcome(() => sending(client.double(), [1, 2])));
  say("late", await ask("hang", "late", within(500)));
  const cancelled = (reply) => {
    const call = client.relay("x", within(60_000), reply);
    setTimeout(() => call.cancel(), 500);
    return call;
  };
  say("cancel", await outcome(cancelled));
  const flood = client.flood("x");
  await once(flood, "readable");
  await sleep(500);
  say("seen", await ask("seen", "x"));
  say("flood", (await flood.toArray()).length);
  // A client that has never read does not hold the server back.
  const unread = client.flood("x");
  await once(unread, "metadata");
  while ((await ask("seen", "x"))[0].isHeldBack) await sleep(50);
  say("unread", (await unread.toArray()).length);
  say("graceful", await ask("stop", "try"));
  say("after", await ask("echo", "x"));
}

async function force(client, say) {
  say("forced", await outcome((reply) => client.stop("force", reply)));
}

/** Calls without a gap, so that one is under way whenever the server retires a connection. */
async function aging(client, say) {
  const codes = new Set();
  for (const end = Date.now() + 400; Date.now() < end;) {
    codes.add(await new Promise((done) => client.big(1, (error) => done(error?.code ?? 0))));
  }
  say("codes", [...codes]);
}

async function adds(client, say) {
  for (let n = 1; n <= 6; n++) {
    const [ended] = await Promise.all([
      outcome((r) => client.add(n, within(1500), r)),
      sleep(2000),
    ]);
    say("code", ended.at(-2));
  }
}

const CASES = { calls, force, aging, adds };
const OPTIONS = {
  aging: { "grpc.max_connection_age_ms": 50 },
  adds: { "grpc.keepalive_time_ms": 1000 },
};

export default async function main({ name, say }) {
  const which = process.argv[2];
  if (name === "app-1") {
    const { server } = await serve("0.0.0.0:50051", say, OPTIONS[which]);
    server.start();
    return say("again", await bind(new grpc.Server(), "[::]:50051"));
  }
  await sleep(5000 - 1000 * process.uptime());
  await CASES[which](connect("app-1:50051"), (what, value) => say("saw", [what, value]));
}

if (process.env.ORRERY_NAME === undefined) {
  const saw = {};
  for (const which of ["calls", "force", "aging"]) {
    const { port } = await serve("127.0.0.1:0", () => {}, OPTIONS[which]);
    saw[which] = [];
    await CASES[which](connect(`127.0.0.1:${port}`), (...said) => saw[which].push(said));
  }
  console.log(JSON.stringify(saw));
  process.exit(0);
}
