import type { SlotStatus } from "../../../../core/operate/status/index.js";
import { isFields, listOf, textOf } from "../../../../core/view/index.js";
import { type System, withoutSlots } from "./system.js";

/** What `systemd-bless-boot status` says about the running boot. `clean`: it is not counted. */
const BLESSED: ReadonlyMap<string, SlotStatus["state"]> = new Map([
  ["good", "good"],
  ["clean", "good"],
  ["indeterminate", "trying"],
  ["dirty", "trying"],
  ["bad", "bad"],
]);

/** systemd-sysupdate 257 and later. Its slots are named by their versions. */
export const sysupdate: System = {
  name: "sysupdate",
  test: 'have systemd-sysupdate && any "$R"/etc/sysupdate.d/* "$R"/usr/lib/sysupdate.d/*',
  script: `part sysupdate systemd-sysupdate --offline --json=short list
v=$(printf %s "$out" | sed -n 's/.*"current" *: *"\\([^"]*\\)".*/\\1/p')
[ -n "$v" ] && part sysupdate-newest systemd-sysupdate --offline --json=short list -- "$v"
part bless-boot systemd-bless-boot status
systemctl is-active systemd-sysupdate.service 2>/dev/null | part sysupdate-service cat`,
  read(look, release) {
    const list = look.json("sysupdate");
    if (list === null) return withoutSlots(look, "sysupdate");
    // `current` is the newest installed version, also after its tries are used up.
    const newest = textOf(list, "current");
    const details = look.json("sysupdate-newest") ?? {};
    const files = listOf(details, "contents").filter(isFields);
    const isBad = details.incomplete === true || files.some((file) => file["tries-left"] === 0);
    const isOther = newest !== "" && newest !== release;
    const needsReboot = isOther && !isBad;
    const state = BLESSED.get(look.text("bless-boot")) ?? "unknown";
    const slots: SlotStatus[] = [
      { name: release, version: release, isBooted: true, isNext: !needsReboot, state },
    ];
    if (isOther) {
      const other = { name: newest, version: newest, isBooted: false, isNext: needsReboot };
      slots.push({ ...other, state: isBad ? "bad" : "trying" });
    }
    return { slots, needsReboot, isInstalling: /^activ/.test(look.text("sysupdate-service")) };
  },
};
