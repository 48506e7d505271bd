import type {
  CasRegisterInput,
  CasRegisterOutput,
  History,
  Operation,
} from "../../../core/clients/linearizability/index.js";
import type {
  KeyValueInput,
  KeyValueOutput,
} from "../../../core/clients/linearizability/testing/key-value.js";

/** An operation whose result and return may still follow in the log. */
type Open<Input, Output> = {
  -readonly [Name in keyof Operation<Input, Output>]: Operation<Input, Output>[Name];
};

/** Collects operations in the order of their calls. The line number is the time. */
class Recorder<Input, Output> {
  readonly operations: Open<Input, Output>[] = [];
  private readonly open = new Map<number, Open<Input, Output>>();

  call(client: number, input: Input, time: number): void {
    const operation = { client, input, output: null, call: time, return: null };
    this.operations.push(operation);
    this.open.set(client, operation);
  }

  /** @throws Error if the client has no open operation */
  return(client: number, output: Output | null, time: number): void {
    const operation = this.open.get(client);
    if (operation === undefined) {
      throw new Error(`line ${time + 1}: process ${client} returns without an open operation`);
    }
    operation.output = output;
    operation.return = time;
    this.open.delete(client);
  }
}

const JEPSEN = /^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:(\w+)\s+:(\w+)\s+(.*?)\s*$/;

/**
 * Parses a log of the Jepsen test of etcd: one register with read, write and compare-and-swap. If the result is uncertain
 * (`:info`, a failed write), the operation stays open. A read that timed out returns with an unknown result.
 *
 * @throws Error if a value is invalid
 */
export function jepsenHistory(text: string): History<CasRegisterInput, CasRegisterOutput> {
  const recorder = new Recorder<CasRegisterInput, CasRegisterOutput>();
  text.split("\n").forEach((line, time) => {
    const [, process, type, operation, argument = ""] = JEPSEN.exec(line) ?? [];
    const client = Number(process);
    switch (`${type} ${operation}`) {
      case "invoke read":
        recorder.call(client, { op: "read" }, time);
        break;
      case "invoke write":
        recorder.call(client, { op: "write", value: integer(argument, time) }, time);
        break;
      case "invoke cas": {
        const [, from = "", to = ""] = /^\[(\S+)\s+(\S+)\]$/.exec(argument) ?? [];
        recorder.call(
          client,
          { op: "cas", from: integer(from, time), to: integer(to, time) },
          time,
        );
        break;
      }
      case "ok read": {
        const value = argument === "nil" ? null : integer(argument, time);
        recorder.return(client, { value }, time);
        break;
      }
      case "ok write":
        recorder.return(client, null, time);
        break;
      case "ok cas":
      case "fail cas":
        recorder.return(client, { swapped: type === "ok" }, time);
        break;
      case "fail read":
        if (argument === ":timed-out") recorder.return(client, null, time);
        break;
    }
  });
  return recorder.operations;
}

function integer(text: string, time: number): number {
  if (!/^-?\d+$/.test(text))
    throw new Error(`line ${time + 1}: expected an integer, found "${text}"`);
  return Number(text);
}

const EDN =
  /^\{:process (\d+), :type :(invoke|ok), :f :(get|put|append), :key "(.*)", :value (?:nil|"(.*)")\}\s*$/;

/** Parses a log of a key-value store with one EDN map per line. @throws Error if a line is invalid */
export function keyValueHistory(text: string): History<KeyValueInput, KeyValueOutput> {
  const recorder = new Recorder<KeyValueInput, KeyValueOutput>();
  text.split("\n").forEach((line, time) => {
    if (line.trim() === "") return;
    const match = EDN.exec(line);
    if (match === null) throw new Error(`line ${time + 1}: not an operation: ${line}`);
    const [, process, type, op, key = "", value = ""] = match;
    const client = Number(process);
    if (type === "invoke") recorder.call(client, keyValueInput(op, key, value), time);
    else recorder.return(client, op === "get" ? { value } : null, time);
  });
  return recorder.operations;
}

/** `[client, get|put|append, key, value, call, return]`; the value of a get is its result. */
export type RandomOperation = readonly [number, string, string, string, number, number | null];

export function randomHistory(
  rows: readonly RandomOperation[],
): History<KeyValueInput, KeyValueOutput> {
  return rows.map(([client, op, key, value, call, end]) => ({
    client,
    input: keyValueInput(op, key, value),
    output: op === "get" && end !== null ? { value } : null,
    call,
    return: end,
  }));
}

function keyValueInput(op: string | undefined, key: string, value: string): KeyValueInput {
  switch (op) {
    case "get":
      return { op, key };
    case "put":
    case "append":
      return { op, key, value };
    default:
      throw new Error(`expected get, put or append, found ${op}`);
  }
}
