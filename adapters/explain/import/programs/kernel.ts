import type { Entry } from "../entry.js";
import type { Context, Message, Program, Said } from "../program.js";
import { quoting, row } from "./said.js";

/** syslog keeps the seconds since boot in front of the message, and a console may have a prompt before them. */
const STAMP = String.raw`(?:^|\.\d{6}\] )`;

const first = (text: string): RegExp => new RegExp(`${STAMP}${text}`);

/** A reboot takes longer than this. What is more recent was written in the same boot, such as the start of syslog. */
const REBOOT_MIN = 2_000_000;

/** `afterPrograms` says that the log is not only the kernel's, and so would have shown a shutdown. */
function booted(
  { kernel }: Readonly<Record<string, string>>,
  entry: Entry,
  context: Context,
): Said[] {
  const [last] = [...context.lastWords(), ...context.lastWords({ program: "systemd" })]
    .filter(
      ({ at, boot, program }) =>
        program !== "" && (boot !== entry.boot || at < entry.at - REBOOT_MIN),
    )
    .sort((a, b) => b.line - a.line);
  const up = { kind: "host.up", data: { kernel, afterPrograms: last !== undefined } };
  // syslog has no line between boots.
  const isUnmarked = last !== undefined && last.boot === entry.boot;
  return isUnmarked ? [{ kind: "log.boot-ends", data: {}, at: last.at, entry: last }, up] : [up];
}

/** One kill is a report of many lines. The pass `joinKills` makes one fact of them. */
const OUT_OF_MEMORY: readonly Message[] = [
  row(/ invoked oom-killer/, "host.out-of-memory"),
  row(
    /Memory cgroup out of memory: Kill(?:ed)? process (?<pid>\d+) \((?<victim>[^)]*)\)/,
    "host.out-of-memory",
    { limit: true },
  ),
  row(
    /(?:Out of memory[^:]{0,40}: Kill(?:ed)?|^Killed|\] Killed) process (?<pid>\d+)(?:, UID \d+,)? \((?<victim>[^)]*)\)/,
    "host.out-of-memory",
  ),
  {
    match:
      /oom-kill:constraint=(?<constraint>\w+).*task_memcg=(?<group>[^,]*),task=(?<victim>[^,]*),pid=(?<pid>\d+)/,
    says: ({ constraint, group = "", victim, pid }) => {
      const unit = /[^/]+\.service$/.exec(group)?.[0];
      const limit = constraint === "CONSTRAINT_MEMCG";
      return { kind: "host.out-of-memory", data: { victim, pid, limit, ...(unit && { unit }) } };
    },
  },
  row(
    /killed as a result of limit of|mem_cgroup_out_of_memory\+|mem_cgroup_oom_synchronize\+/,
    "host.out-of-memory",
    {
      limit: true,
    },
  ),
  row(first(String.raw`memory: usage \d+kB, limit (?<limitKb>\d+)kB`), "host.out-of-memory", {
    limit: true,
  }),
];

/** The Linux kernel, in the journal, in `dmesg` and on a console. */
export const KERNEL: Program = {
  name: "kernel",
  tags: /^(?:kernel|vmunix)$/,
  boots: (_, context) => {
    const last = context.previous();
    if (last === null) return null;
    const ends = { kind: "log.boot-ends", data: {}, at: last.at, entry: last };
    return [ends, { kind: "log.boot-begins", data: {} }];
  },
  messages: [
    { match: first(String.raw`Linux version (?<kernel>\d\S*)`), says: booted },
    row(/Kernel panic - not syncing: (?<message>.*?)(?: \]---)?$/m, "host.down", {
      reason: "panic",
    }),
    ...OUT_OF_MEMORY,
    quoting(
      first(
        "(?:(?:NMI )?watchdog: )?(?:BUG: |Oops: |kernel BUG at |general protection fault[:,]|Internal error: Oops|Unable to handle kernel |Watchdog detected hard LOCKUP|INFO: task \\S+ blocked for more than|(?:rcu: )?INFO: rcu_\\w+ .{0,20}detected stall)",
      ),
      "host.kernel-bug",
    ),
    row(first("reboot: Restarting system"), "host.rebooting"),
    row(first("reboot: (?:Power down|System halted)"), "host.powering-off"),
    // Floppy, optical and loop devices report errors on healthy hosts.
    { match: /I\/O error,? (?:on )?dev(?:ice)? (?:fd|sr|loop)\d/ },
    quoting(
      /(?:I\/O|critical medium) error,? (?:on )?dev(?:ice)? (?<device>[\w-]+)|Remounting filesystem read-only|XFS \(\S+\): .*Shutting down filesystem/,
      "host.disk-error",
    ),
    quoting(
      /corrupted or uncleanly shut down|EXT4-fs \(\S+\): (?:INFO: )?recovery (?:required|complete)|XFS \(\S+\): Starting recovery|Volume was not properly unmounted/,
      "host.unclean-boot",
    ),
    {
      match: first(
        String.raw`(?:Call Trace:|CPU: \d+ |Hardware name: |Command line: | ?(?:\[<\w+>\] )?(?:\? )?[\w.]+\+0x\w+/0x)`,
      ),
      // A trace is no sign of health.
      says: () => null,
    },
  ],
};
