import type { ValueKind } from "../../core/models/systemd/index.js";
import { directivesOf } from "../../core/models/systemd/index.js";

const SECTIONS = ["Unit", "Service", "Socket", "Timer", "Path", "Mount", "Install"];

/** Valid and invalid values for each kind of directive. */
const VALUES: Readonly<Partial<Record<ValueKind, readonly string[]>>> = {
  boolean: ["yes", "0", "maybe"],
  calendar: ["Mon..Fri *-*-~3/2,1 0/6:00:07.5", "2030-1..7/3-* 5:*", "weekly UTC", "24:00", ""],
  collectMode: ["inactive-or-failed"],
  command: ["/bin/a b", "-@/bin/a a b", "/bin/a ; /bin/b", "", "+!!/bin/a \\; ';'", ":/bin/a \\q"],
  conditionPath: ["/etc/a", "|!/etc/b", "", "a"],
  count: ["3", "0x10", "-1"],
  environment: ["A=b 'C=d e'", "", "1=2"],
  environmentFile: ["-/etc/a", "", "a"],
  emergencyAction: ["reboot-force", "none", "restart"],
  exitType: ["cgroup"],
  jobMode: ["isolate", "x"],
  killMode: ["mixed", "none", ""],
  mode: ["0644", "9"],
  notifyAccess: ["all"],
  path: ["/a//b/", "a"],
  pathSpec: ["/a//b/", "", "%h/a"],
  restart: ["always", "on-failure"],
  serviceType: ["oneshot", "dbus", "notify", "forking"],
  signal: ["SIGUSR1", "15", "SIGFOO"],
  socketService: ["b.service", "b"],
  span: ["1min 30s", "1.5h", "infinity", "5parsec", "9999999999y"],
  statuses: ["1 SIGTERM TEMPFAIL 255", "", "256 x"],
  timeoutFailureMode: ["abort"],
  timer: ["5min", ""],
  trigger: ["b.service", "a.service"],
  units: ["b.service c@1.service d", "%P-%I-%j-%J-%b.service"],
};

/** Number of directives per seed. */
const TOGETHER = 8;

/** Unit files that together contain every directive of systemd, with values of its kind. */
export function directiveSeeds(): string[] {
  return [0, 1, 2].flatMap(seedsWith);
}

/** @param turn - index of the first value to use */
function seedsWith(turn: number): string[] {
  return SECTIONS.flatMap((section) => {
    const lines = [...directivesOf(section)].flatMap(([key, kind], i) => {
      const values = VALUES[kind] ?? ["text %n"];
      return kind === "other" ? [] : [`${key}=${values[(i + turn) % values.length]}\n`];
    });
    const first = section === "Service" ? "ExecStart=/bin/a\n" : "";
    const seeds: string[] = [];
    for (let at = 0; at < lines.length; at += TOGETHER) {
      seeds.push(`[${section}]\n${first}${lines.slice(at, at + TOGETHER).join("")}`);
    }
    return seeds;
  });
}

/** The start of a line for each directive, and all values. */
export function directiveWords(): string[] {
  const keys = SECTIONS.flatMap((section) =>
    [...directivesOf(section)].flatMap(([key, kind]) => (kind === "other" ? [] : [`${key}=`])),
  );
  return [...new Set([...keys, ...Object.values(VALUES).flat()])];
}
