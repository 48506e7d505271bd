import * as z from "zod";
import { via } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";
import { keysSession } from "./etcd-sessions.js";

const key = z
  .string()
  .regex(/^(\/[^/\s]+)+$/, "a key such as /a/b")
  .describe("Key of the v2 store");

export const etcdSet = defineAction({
  kinds: ["etcd-set"],
  about: "etcdctl set, on the v2 store",
  keys: {
    key,
    value: z
      .string()
      .max(64 * 1024)
      .describe("Value to write"),
    via,
  },
  fields: { key: json.text, value: json.text, via: json.via },
  perform(action, _, operator) {
    const request = { op: "put", key: action.key, value: action.value } as const;
    operator.etcd(keysSession([request]), action.via, `etcdctl set ${action.key}`);
  },
});

export const etcdDelete = defineAction({
  kinds: ["etcd-delete"],
  about: "etcdctl rm --recursive, on the v2 store",
  keys: { key, via },
  fields: { key: json.text, via: json.via },
  perform(action, _, operator) {
    const request = { op: "delete", key: action.key, recursive: true } as const;
    operator.etcd(keysSession([request]), action.via, `etcdctl rm ${action.key}`);
  },
});
