/** Proposes a write and a read from the requests of a command: one with a text that a later read returns. */
import { type Reply, replyText } from "../protocols.js";
import { type Call, lineOf } from "../recording/index.js";
import { VALUE } from "./proposal.js";
import { ACCOUNT } from "./sources.js";
import { type Pair, statusOf } from "./trials.js";

export interface Answered extends Call {
  readonly reply: Reply;
}

const OF_LOGIN = /auth|token|key/;
/** Shorter values of replies are in a header or a body by chance. */
const TOKEN_LENGTH_MIN = 8;
const JSON_FIELD = /"(\w+)"\s*:\s*(?:"([^"\\]+)"|(\d+))/g;
/** A text of JSON that is no key, or the value of a form's field. */
const TEXT = /(?<=[:[,]\s*")[^"\\]{3,}(?="(?!\s*:))|(?<=(?:^|&)[\w%[\]]+=)[\w.-]{3,}(?=&|$)/g;

const pathOf = ({ url }: Call): string => url.replace(/\?.*/s, "");

/** By value, the name under which a template gets it. The client has a key and a value of its own. */
const namesIn = ({ reply }: Answered): [value: string, name: string][] =>
  [...reply.body.matchAll(JSON_FIELD)].map(([, name = "", text, number]) => [
    text ?? number ?? "",
    `{${/^(?:key|value)$/.test(name) ? `reply.${name}` : name}}`,
  ]);

/** Puts names such as `{id}` in place of the values of earlier replies. Outside of the path, only long values count. */
function templateOf(text: string, givers: readonly Answered[]): string {
  const names = new Map(givers.flatMap(namesIn).reverse());
  const withPath = text.replace(/^\w+ \/\S*/, (start) =>
    start.replace(/(?<=[^ ]\/)[^/?]+/g, (part) => names.get(part) ?? part),
  );
  return [...names]
    .filter(
      ([value]) =>
        value.length >= TOKEN_LENGTH_MIN && !givers.some(({ body }) => body.includes(value)),
    )
    .reduce((line, [value, name]) => line.replaceAll(value, name), withPath);
}

function pairOf(write: Answered, text: string, read: Answered, earlier: readonly Answered[]): Pair {
  const headers = Object.entries(write.headers).flatMap(([name, value]) =>
    OF_LOGIN.test(name) ? `${name}: ${value}` : [],
  );
  const isNeeded = (call: Answered): boolean =>
    call.reply.headers?.["set-cookie"] !== undefined ||
    (call.method === "POST" &&
      (ACCOUNT.test(pathOf(call)) ||
        /passw/i.test(`${call.body}`) ||
        [lineOf(write), ...headers].some((each) => templateOf(each, [call]) !== each)));
  const setup = earlier.filter(isNeeded);
  const body = Buffer.from(`${write.body}`.replace(TEXT, (each) => (each === text ? VALUE : each)));
  return {
    origin: "the requests of --tests",
    setup: setup.map((call, i) => templateOf(lineOf(call), setup.slice(0, i))),
    headers: headers.map((header) => templateOf(header, setup)),
    write: templateOf(lineOf({ ...write, body }), setup),
    read: templateOf(lineOf(read), [write, ...setup]),
  };
}

/** In the order of the recording. They are guesses, which must be verified. */
export function* pairsIn(all: readonly Answered[]): Generator<Pair & Pick<Call, "server">> {
  const calls = all.filter(({ reply }) => statusOf(reply) < 400);
  for (const [i, write] of calls.entries()) {
    if (write.method !== "POST" || ACCOUNT.test(pathOf(write)) || /passw/i.test(`${write.body}`))
      continue;
    for (const text of new Set(`${write.body}`.match(TEXT))) {
      const reads = calls
        .slice(i + 1)
        .filter(({ method, reply }) => method === "GET" && replyText(reply).includes(text));
      // A single entry comes first, because a list may have pages.
      const [read] = reads.sort((a, b) => pathOf(b).length - pathOf(a).length);
      if (read !== undefined)
        yield { ...pairOf(write, text, read, calls.slice(0, i)), server: write.server };
    }
  }
}
