import * as z from "zod";
import { hosts, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

/** Commands of systemctl; `sighup` is `kill --signal=HUP`. */
export const SYSTEMCTL_VERBS = [
  "start",
  "stop",
  "restart",
  "try-restart",
  "reload",
  "reload-or-restart",
  "isolate",
  "sighup",
] as const;

/** One of `SYSTEMCTL_VERBS`. */
export type SystemctlVerb = (typeof SYSTEMCTL_VERBS)[number];

export const systemctl = defineAction({
  kinds: ["systemctl"],
  about: "Run systemctl on hosts",
  keys: {
    verb: z.enum(SYSTEMCTL_VERBS).describe("systemctl command; sighup is kill --signal=HUP"),
    unit: text.describe("Unit name"),
    hosts,
  },
  fields: { verb: z.enum(SYSTEMCTL_VERBS), unit: json.text, hosts: json.nodes },
  takesAway: ["systemctl"],
  perform({ verb, unit, hosts: all }, world) {
    for (const host of all) world.deliver(host, { kind: "systemctl", verb, unit }, -1);
  },
});

export const systemctlEdit = defineAction({
  kinds: ["systemctl-edit"],
  about: "systemctl edit: write the drop-in override.conf",
  keys: {
    unit: text.describe("Unit name"),
    content: z
      .string()
      .max(64 * 1024)
      .describe("Text of the drop-in. It applies when the unit starts again"),
    hosts,
  },
  fields: { hosts: json.nodes, unit: json.text, content: json.text },
  perform(action, world) {
    const path = `/etc/systemd/system/${action.unit}.d/override.conf`;
    for (const host of action.hosts) {
      world.deliver(host, { kind: "install-file", path, text: action.content }, -1);
      world.deliver(host, { kind: "systemctl", verb: "daemon-reload", unit: "" }, -1);
    }
  },
});
