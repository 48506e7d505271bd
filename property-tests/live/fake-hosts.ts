import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { RemoteShell } from "../../adapters/clients/ssh/index.js";
import { DrivenHost, type Image } from "../../adapters/twin/steps/index.js";
import type { MaskedCommands } from "../../sim/secrets/index.js";

// The programs of these systems are scripts here, which do what their manuals say. `$S` holds their state: the version
// that runs, the deployments in boot order, and the one that is staged.
const OSTREE = `running=$(cat $S/running); staged=$(cat $S/staged); read first second <$S/order
toggle() { [ -n "$second" ] && echo $second $first >$S/order; }
`;
const OSTREE_BOOT = `${OSTREE}[ -z "$staged" ] || { first=$staged; echo $staged $running >$S/order; }
: >$S/staged; echo $first >$S/running`;

const PARTITIONS = `use() { read priority tries successful version <$S/$1; }
save() { echo $priority $tries $successful $version >$S/$1; }
other() { echo $1 | tr AB BA; }
prioritize() { use $(other $1); [ $priority = 0 ] || priority=1; save $(other $1); use $1; priority=2; save $1; }
slot=$(cat $S/slot)
`;

export interface Fake {
  readonly image: Image | null;
  readonly commands?: { readonly install: string; readonly back: string; readonly version: string };
  readonly masked?: MaskedCommands;
  readonly files: Readonly<Record<string, string>>;
  readonly programs: Readonly<Record<string, string>>;
}

const DEPLOYED = { "run/ostree-booted": "", "s/running": "1", "s/staged": "", "s/order": "1\n" };

export const FAKES: Readonly<Record<"rpm-ostree" | "bootc" | "flatcar" | "commands", Fake>> = {
  // Its way back toggles.
  commands: {
    image: null,
    commands: {
      install: "echo $ORRERY_VERSION $ORRERY_FROM >$S/order",
      back: `${OSTREE}toggle`,
      version: "cat $S/running",
    },
    files: { "s/running": "1", "s/staged": "", "s/order": "1\n" },
    programs: { boot: OSTREE_BOOT },
  },
  "rpm-ostree": {
    image: null,
    files: { ...DEPLOYED, "usr/lib/zincati": "" },
    programs: {
      boot: OSTREE_BOOT,
      "rpm-ostree": `${OSTREE}case $* in
"status --json") printf '{"transaction":null,"deployments":['
  for v in $staged $first $second; do
    printf '%s{"checksum":"c%s","version":"%s","booted":%s,"staged":%s}' "$comma" $v $v $(is $v = $running) $(is $v = "$staged"); comma=,
  done; echo ']}';;
'status --jsonpath $.deployments[0].id') echo "[ \\"os-c\${staged:-$first}.0\\" ]";;
'status --jsonpath $.deployments[0].staged') echo "[ $(is -n "$staged") ]";;
"deploy --bypass-driver "*) echo $3 >$S/staged;;
"cleanup -p") : >$S/staged;;
rollback) [ -z "$staged" ] && toggle;;
*) exit 64;; esac`,
    },
  },
  bootc: {
    image: { kind: "reference", reference: "registry.example/os:2" },
    files: DEPLOYED,
    programs: {
      boot: OSTREE_BOOT,
      ostree: '[ "$*" = "admin undeploy 0" ] && [ -s $S/staged ] && : >$S/staged',
      bootc: `${OSTREE}entry() { [ -n "$1" ] && echo "{ \\"image\\": {\\"version\\":\\"$1\\",\\"imageDigest\\":\\"sha256:$1\\"} }" || echo null; }
case $* in
"status --json --format-version=1") [ $first = $running ] && rollback=$second || rollback=$first
  echo "{\\"status\\": {\\"staged\\": $(entry $staged), \\"booted\\": $(entry $running), \\"rollback\\": $(entry $rollback), \\"rollbackQueued\\": $(is $first != $running)}}";;
"switch "*) echo \${2##*:} >$S/staged;;
upgrade) ;;
rollback) : >$S/staged; toggle;;
*) exit 64;; esac`,
    },
  },
  flatcar: {
    image: null,
    files: {
      "s/running": "1",
      "s/slot": "A",
      "s/staged": "",
      "s/A": "1 0 1 1\n",
      "s/B": "0 0 0 0\n",
      "dev/disk/by-partlabel/USR-A": "",
      "dev/disk/by-partlabel/USR-B": "",
    },
    programs: {
      // Its boot loader writes only the first partition table.
      boot: `${PARTITIONS}best=0; : >$S/stale-table
for s in A B; do use $s; [ $priority -gt $best ] && [ $tries$successful != 00 ] && best=$priority slot=$s; done
use $slot; tries=0; save $slot; echo $slot >$S/slot; echo $version >$S/running; : >$S/staged`,
      rootdev: "echo /dev/vda$(tr AB 34 <$S/slot)",
      cgpt: `${PARTITIONS}for last; do :; done; s=\${last##*-}
case $1 in
show) for s in A B; do use $s
  printf '2 2 %s  Label: "USR-%s"\\n  Attr: priority=%s tries=%s successful=%s\\n' $(echo $s | tr AB 34) $s $priority $tries $successful; done;;
repair) rm -f $S/stale-table;;
add) [ ! -e $S/stale-table ] || exit 1; use $s; for flag; do case $flag in -P*) priority=\${flag#-P};; -T*) tries=\${flag#-T};; -S*) successful=\${flag#-S};; esac; done; save $s;;
prioritize) prioritize $s;;
*) exit 64;; esac`,
      update_engine_client: `case $1 in
-status) [ -s $S/staged ] && printf 'CURRENT_OP=UPDATE_STATUS_UPDATED_NEED_REBOOT\\nNEW_VERSION=%s\\n' $(cat $S/staged) || echo CURRENT_OP=UPDATE_STATUS_IDLE;;
-reset_status) : >$S/staged;;
*) exit 64;; esac`,
      "flatcar-update": `${PARTITIONS}[ $1 = --to-version ] && [ ! -s $S/staged ] || exit 1
echo 0 1 0 $2 >$S/$(other $slot); prioritize $(other $slot); echo $2 >$S/staged`,
    },
  },
};

const COMMON = {
  is: '[ "$@" ] && echo true || echo false',
  journalctl: "",
  sync: "",
  systemctl: `case $1 in
reboot) boot; echo "VERSION_ID=$(cat $S/running)" >$S/../etc/os-release; printf x >>$S/../proc/sys/kernel/random/boot_id;;
is-system-running) echo running;; esac`,
};

/** A folder that stands for a host. Its programs come first in PATH. */
export function hostOf(
  folder: string,
  { image, commands, masked, files, programs }: Fake,
  name = "h",
  stateDir: string | null = null,
) {
  const root = mkdtempSync(join(folder, "host-"));
  const scripts = Object.entries({ ...COMMON, ...programs }).map(([name, text]) => [
    `bin/${name}`,
    `#!/bin/sh\n${text}\n`,
  ]);
  const usual = {
    "proc/sys/kernel/random/boot_id": "b",
    "etc/os-release": "VERSION_ID=1\n",
    "etc/machine-id": `id-${name}`,
  };
  for (const [name = "", text = ""] of [...scripts, ...Object.entries({ ...usual, ...files })]) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: 0o755 });
  }
  const env = { PATH: `${root}/bin:/usr/bin:/bin`, S: `${root}/s` };
  const shell: RemoteShell = {
    async run(script) {
      const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { env, encoding: "utf8" });
      return { code: status ?? 1, stdout, stderr };
    },
    close: async () => {},
  };
  const host = new DrivenHost(name, shell, {
    image,
    commands: commands ?? null,
    ...(masked && { masked }),
    root,
    stateDir,
    stepTimeoutMs: 10_000,
  });
  const state = async () => {
    const { status } = (await host.look()).reading;
    const next = status?.slots.find(({ isNext }) => isNext)?.version;
    const reboots = readFileSync(join(root, "proc/sys/kernel/random/boot_id")).length - 1;
    return { system: status?.system, version: status?.version, next, reboots };
  };
  return { host, state, root };
}
