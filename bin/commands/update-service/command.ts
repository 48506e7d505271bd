import { Command, Option } from "commander";
import { DAY } from "../../../core/kernel/index.js";
import { DEFAULT_SETTINGS } from "../../../core/operate/update-server/index.js";
import { guarded } from "../../flags/live.js";
import { append } from "../../flags/repeated.js";
import { copyCommand } from "./copy.js";
import { importCommand } from "./import.js";
import { readOptions, type ServiceFlags } from "./options.js";
import { runService } from "./run.js";
import { tokenCommand } from "./token.js";

const HELP = `
The first start prints an admin token. Of several processes on one database, one serves and the others stand by.
SIGHUP reads the certificate again. Stop the service with ^C or SIGTERM.

Examples:
  orrery update-service --data ./updates
  orrery update-service --data ./updates --listen 0.0.0.0:8443 --tls-cert cert.pem --tls-key key.pem
  orrery update-service --data postgres://orrery@db/updates --payloads /mnt/payloads
  orrery update-service --data ./updates --context prod
  orrery update-service token add grafana --role viewer --data ./updates

Exit codes: 0 stopped; 2 bad option, address in use, or the data cannot be used.`;

/** `orrery update-service`: tells real hosts when to update and when to reboot. */
export function updateServiceCommand(): Command {
  const { expireAfter, hostsMax } = DEFAULT_SETTINGS;
  return new Command("update-service")
    .description("run an update service with a web interface, for Flatcar and Fedora CoreOS")
    .enablePositionalOptions()
    .option("--data <folder>", "folder or postgres:// URL for the log and the tokens (required)")
    .option(
      "--payloads <folder>",
      "serve these files to hosts (default: payloads/ in a data folder)",
    )
    .option("--restored", "the data comes from a backup: pause all rollouts")
    .option("--listen <address>", "HOST:PORT, or PORT on 127.0.0.1 (0: any free port)", "8000")
    .option("--url <url>", "address under which hosts and people reach the service")
    .addOption(
      new Option("--api-endpoint-suffix <secret>", "serve Omaha only at /v1/update/SECRET").env(
        "ORRERY_API_ENDPOINT_SUFFIX",
      ),
    )
    .option("--tls-cert <file>", "serve over TLS with this certificate (PEM)")
    .option("--tls-key <file>", "key of --tls-cert (PEM)")
    .option("--proxy <network>", "trust the headers of a reverse proxy at this address", append, [])
    .option("--proxy-user-header <name>", "header in which the proxy names the user")
    .option(
      "--proxy-admin <user>",
      "a user of the proxy who is an admin; other users are viewers",
      append,
      [],
    )
    .option("--upstream <url>", "look for new releases at this Omaha server")
    .option("--upstream-every <duration>", "time between two polls", "1h")
    .addOption(
      new Option("--upstream-releases <mode>", "what to do with a new release")
        .choices(["wait", "approve", "publish"])
        .default("wait"),
    )
    .option(
      "--upstream-mirror",
      "copy and verify the files of its releases, and serve them to hosts",
    )
    .option(
      "--upstream-extra <file>",
      "also copy this file beside a payload, such as oem-qemu.gz",
      append,
      [],
    )
    .addOption(
      new Option("--webhook <url>", "post to this URL when a rollout halts, stalls or resumes").env(
        "ORRERY_WEBHOOK",
      ),
    )
    .option(
      "--context <name>",
      "drain each host's node in this context of kubectl before its reboot",
    )
    .option("--service-account [folder]", "in a pod: drain with its service account")
    .option(
      "--drain-policy <file>",
      "take the rules for drains and the reboot window from this policy file",
    )
    .option(
      "--ready-timeout <duration>",
      "an updated node and its own pods must be ready after this time, and a reboot over after twice that (default: 10m)",
    )
    .option(
      "--skip-drain <group>",
      "a reboot group whose hosts are not Kubernetes nodes",
      append,
      [],
    )
    .option("--keep-pod <uid>", "the service's own pod, which no drain evicts")
    .option("--etcd-cacert <file>", "certificate authority of the etcd of reboot groups (PEM)")
    .option("--etcd-cert <file>", "client certificate for that etcd (PEM)")
    .option("--etcd-key <file>", "key of --etcd-cert (PEM)")
    .option(
      "--expire-after <duration>",
      "forget hosts that have not reported for this long",
      `${expireAfter / DAY}d`,
    )
    .option("--max-hosts <n>", "register no more hosts than this", String(hostsMax))
    .option("--max-rate <n>", "requests of hosts per second from one address (0: no limit)", "1000")
    .option("--keep <size>", "delete the oldest parts of the log beyond this size", "2GB")
    .addOption(
      new Option("--speed <n>", "scale the clock, for simulated hosts").default("1").hideHelp(),
    )
    .addOption(new Option("--snapshot-after <n>", "checks between two snapshots").hideHelp())
    .addCommand(importCommand())
    .addCommand(tokenCommand())
    .addCommand(copyCommand())
    .addHelpText("after", HELP)
    .action((flags: ServiceFlags) => guarded(() => runService(readOptions(flags))));
}
