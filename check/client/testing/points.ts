import type { Point } from "../../web/client/trials/wire.js";

/** A point of the host `web`, named like `reply COMMIT`. Every statement but a SELECT may write. */
export function pointOf(kind: Point["kind"], text: string, fields: object = {}): Point {
  const statement = { text, shape: text, mayWrite: !text.startsWith("SELECT") };
  const usual = {
    caller: { host: "web" },
    peer: "db",
    visit: 1,
    isHttp: false,
    isUncommitted: false,
  };
  return { name: `${kind} ${text}`, kind, statement, ...usual, ...fields } as Point;
}
