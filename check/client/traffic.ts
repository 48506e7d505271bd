import { MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import { dependenciesOf, isBatch } from "../../sim/scenario/index.js";
import { Changes } from "./changes.js";
import type { Client } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import { circumstancesOf, Forms, reportsAbsence } from "./forms.js";
import { Pace } from "./pace.js";
import { isEvasive, shows } from "./protocols.js";

/** Longest pause of a writer, for each server. With bursts that makes about six writes a second, so that a log outgrows a page. */
const PAUSE: Micros = 500 * MILLISECOND;
/** Writes that are sent together find races and mistakes of group commits. */
const BURST = { oneIn: 4, size: 3 } as const;
/** With several servers, the next request waits only so long for a reply to the last one. */
const PATIENCE: Micros = 100 * MILLISECOND;
/** Most unanswered turns of one writer, because a server with a single thread must not drown in them. */
const OPEN_MAX = 16;
/** A leader that lasts only a moment should get some writes too. So after a time without a confirmed one, the pauses shrink. */
const HURRY = { after: 500 * MILLISECOND, factor: 3 } as const;
/** A new key bounds the writes of unknown outcome that the search for an order must place. */
const REGISTER_LIFE: Micros = 5 * SECOND;

/** What the client knows of the shared keys. */
interface Registers {
  /** The values that each key was sent. */
  readonly values: Map<string, string[]>;
  /** The successful replies to those writes, by value. */
  readonly replies: Map<string, Exchange>;
  readonly forms: Forms;
}

interface Hooks {
  /** Whether to skip the write that is due. */
  readonly isPaused?: () => boolean;
  readonly onReply?: ((sent: Micros, reply: Exchange) => void) | undefined;
}

/** Writes to all servers until a time, and returns the writes with a successful status, or their changes. The audit judges their bodies. */
export async function writeUntil(
  client: Client,
  until: () => Micros,
  { isPaused, onReply }: Hooks = {},
): Promise<Exchange[]> {
  const confirmed: Exchange[] = [];
  const registers: Registers = { values: new Map(), replies: new Map(), forms: new Forms() };
  const changes = new Changes(client, until);
  const pace = new Pace(client);
  const accepts = new Map<Server, boolean>();
  // A leader whose followers refuse writes gets their share too.
  const sharers = (server: Server): number =>
    (accepts.get(server) ? [...accepts.values()].filter(Boolean) : client.servers).length;
  const write = async (server: Server): Promise<void> => {
    if (isPaused?.()) return;
    const sent = client.now;
    const reply = await pace.spend(() => client.write(server));
    if (reply === null) return;
    onReply?.(sent, reply);
    accepts.set(server, reply.outcome === "ok");
    if (reply.outcome !== "ok") return;
    confirmed.push(reply);
    client.recordConfirmed(reply, sent);
    changes.consider(reply);
  };
  const repeat = async (server: Server, step: () => Promise<unknown>): Promise<void> => {
    const open = new Set<Promise<unknown>>();
    while (client.now < until()) {
      if (goesOn(client)) {
        const turn: Promise<unknown> = step().then(() => open.delete(turn));
        open.add(turn);
        await Promise.race(open.size < OPEN_MAX ? [turn, client.sleep(PATIENCE)] : open);
      } else await step();
      const longest = (PAUSE * sharers(server)) / (hurries(client, confirmed) ? HURRY.factor : 1);
      const pause = pace.pause(client.below(Math.floor(longest)));
      await client.sleep(Math.min(pause, until() - client.now));
    }
    if (open.size > 0) await Promise.all(open);
  };
  const loops = new Map<Server, Promise<unknown>>();
  for (; client.now < until(); await client.sleep(PAUSE)) {
    for (const server of client.servers.filter((each) => !loops.has(each))) {
      const burst = (): Promise<unknown> => {
        const length = client.below(BURST.oneIn) === 0 ? BURST.size : 1;
        return Promise.all(Array.from({ length }, () => write(server)));
      };
      const ofRegisters =
        client.workload.registers &&
        repeat(server, () => exerciseRegister(client, server, registers));
      loops.set(server, Promise.all([repeat(server, burst), ofRegisters]));
    }
  }
  await Promise.all(loops.values());
  return client.changeKinds.length === 0 ? confirmed : changes.applyTo(confirmed);
}

/**
 * Whether the client goes on while a request waits. Otherwise all writers follow a redirect to a leader that is cut off, and wait
 * there while its successor gets no write. A batch paces its writes itself.
 */
function goesOn({ process, servers }: Client): boolean {
  const { plan } = process.run.simulation;
  if (plan.faults.some(isBatch)) return false;
  return servers.some(({ host }) => host !== servers[0]?.host);
}

/** An application whose database is away elects nobody, and each request may cost it a stack trace. */
function hurries(client: Client, confirmed: readonly Exchange[]): boolean {
  const { scenario } = client.process.run.simulation;
  const silence = client.now - (confirmed.at(-1)?.at ?? client.now);
  return silence > HURRY.after && goesOn(client) && dependenciesOf(scenario).length === 0;
}

/** Writes or reads a shared key, with the claims that `linearizable` reads. */
async function exerciseRegister(
  client: Client,
  server: Server,
  registers: Registers,
): Promise<void> {
  const { values, replies, forms } = registers;
  const key = `rq${String(Math.floor(client.now / REGISTER_LIFE)).padStart(6, "0")}`;
  const sent = values.getOrInsert(key, []);

  if (client.below(2) === 0) {
    const { value } = client.newEntry();
    sent.push(value);
    client.say("call", { op: "write", key, value, id: value, at: server.host });
    const reply = await client.write(server, { key, value });
    if (reply.outcome !== "ok") return;
    replies.set(value, reply);
    // A write that never returns may or may not have taken effect.
    if (forms.confirms(reply)) client.say("return", { id: value });
    // A read is most likely stale right after a write.
    if (client.workload.reads !== "everywhere")
      return readRegister(
        client,
        client.servers[client.below(client.servers.length)] ?? server,
        key,
        registers,
      );
    // Nothing waits for these, so that a paused leader finds recent reads when it wakes.
    for (const reader of client.servers) void readRegister(client, reader, key, registers);
  } else await readRegister(client, server, key, registers);
}

async function readRegister(
  client: Client,
  reader: Server,
  key: string,
  { values, replies, forms }: Registers,
): Promise<void> {
  const { value: id } = client.newEntry();
  client.say("call", { op: "read", key, id, at: reader.host });
  const reply = await client.read(reader, { key, value: id });
  if (reply.outcome !== "ok" && reply.outcome !== "missing") return;
  const value = values.get(key)?.findLast((each) => shows(reply, each)) ?? null;
  if (value === null && reply.isDiverted) return;
  if (value === null && (isEvasive(reply) || !reportsAbsence(reply))) return;
  const written = value === null ? undefined : replies.get(value);
  if (written !== undefined) forms.learn(written, circumstancesOf(client, written));
  client.say("return", { id, value });
}
