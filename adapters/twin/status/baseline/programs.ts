/** The programs in each service. A supervisor stays active when it has lost a worker. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { STEADY } from "../../../../core/operate/status/index.js";
import { type Look, TICK } from "../look.js";
import type { Unit } from "../units.js";
import { noNames, type Sorted } from "./sorted.js";

/** A process may end between the two listings, so the second can miss files. It prints `PID STATE START NAME`. */
export const PROGRAM_SCRIPT = `if [ -r "$R/proc/1/cgroup" ]; then
part cgroups sh -c 'cd "$0/proc" && grep -sHE "^(0:|[0-9]+:name=systemd):.*[.]service" [0-9]*/cgroup; [ $? -le 2 ]' "$R"
stats=$(printf '%s\\n' "$out" | sed -n 's,^\\([0-9]*\\)/cgroup:.*,\\1/stat,p' | sort -u)
(cd "$R/proc"; $limit cat $stats </dev/null 2>/dev/null) |
  sed -n 's/^\\([0-9]*\\) (\\(.*\\)) \\(.\\)\\( [^ ]*\\)\\{18\\} \\([0-9]*\\) .*/\\1 \\3 \\5 \\2/p' | part processes cat
fi`;

/** The children of these are logins, jobs, mail or containers. */
const JOB_RUNNERS =
  /^(?:sshd?|crond?|anacron|atd|docker|containerd|crio|kubelet|k3s|rke2|k0s|nomad|slurmd|postfix|exim4?|dovecot|gitlab-runner|actions\.runner|jenkins|buildkite-agent)[.@-]/;

/** These keep each child running, also one that was added or restarted long after their own start. */
const SUPERVISORS = /^(?:supervisord?|runit|runsvdir|pm2|s6|monit|circusd?|daemontools)[.@-]/;

/** A program that starts so soon after the first process of its service belongs to that service, and not to a request. */
const STARTUP: Micros = 10 * SECOND;

interface Process {
  readonly program: string;
  readonly startedAt: Micros;
}

/** The living processes by their control groups, oldest first. A program's name has no version, so `php-fpm8.2` is `php-fpm`. */
function processesByGroup(look: Look): Map<string, Process[]> {
  const lines = look.text("cgroups").matchAll(/^(\d+)\/cgroup:[^:]*:[^:]*:(.*)$/gm);
  const groups = new Map([...lines].map(([, pid, group = ""]) => [pid, group]));
  const processes = [...look.text("processes").matchAll(/^(\d+) [^ZX] (\d+) (.+)$/gm)]
    .map(([, pid, ticks, name = ""]) => ({
      group: groups.get(pid) ?? "",
      program: name.replace(/(?<=\D)[\d.]+$|[ :].*/, ""),
      startedAt: Number(ticks) * TICK,
    }))
    .sort((a, b) => a.startedAt - b.startedAt);
  return Map.groupBy(processes, ({ group }) => group);
}

/** @param required - the services that must run after an update */
export function readPrograms(
  look: Look,
  services: ReadonlyMap<string, Unit>,
  required: readonly string[],
): Sorted {
  const names = noNames();
  const groups = processesByGroup(look);
  // In a container too, both times count from the boot of the kernel.
  const now = Number.parseFloat(look.text("uptime")) * SECOND;
  for (const [service, unit] of services) {
    const processes = groups.get(unit.get("ControlGroup") ?? "") ?? [];
    const [first] = processes;
    if (first === undefined || JOB_RUNNERS.test(service)) continue;
    for (const { program, startedAt } of processes) {
      const belongs = SUPERVISORS.test(service) || startedAt - first.startedAt < STARTUP;
      // The state of the service already stands for its first program.
      const stays = belongs && now - startedAt >= STEADY && program !== first.program;
      names[stays && required.includes(service) ? "required" : "varying"].push(
        `program ${program} in ${service}`,
      );
    }
  }
  return names;
}
