import { remembered } from "../../kernel/index.js";
import { type ApplyEnvironment, applySteps } from "./apply.js";
import type { CloudConfig } from "./config.js";
import { readCloudConfig } from "./parse.js";
import type { Step } from "./step.js";
import { classifyUserData } from "./validate.js";

/** The workspace directory of coreos-cloudinit (its flag -workspace). */
const SCRIPTS = "/var/lib/coreos-cloudinit/scripts";

const RUN_UNITS = "/run/systemd/system";

/**
 * Returns the steps of coreos-cloudinit for user-data of any kind, in order (coreos-cloudinit.go,
 * `main`). It exits with status 1 at the first step that fails, otherwise with 0. A text that is
 * neither a cloud-config nor a script fails after the host's metadata has been applied. An Ignition
 * config is ignored, because Ignition applies it.
 *
 * @param text - user-data after substitution, which scripts undergo too
 * @param serial - nine digits, drawn by the program, that distinguish the file and unit of a script
 *   from those of earlier boots
 */
export function userDataSteps(
  text: string,
  environment: ApplyEnvironment,
  serial: string,
): readonly Step[] {
  const kind = classifyUserData(text);
  switch (kind) {
    case "empty":
    case "ignition":
      return [];
    case "script":
      return [...applySteps(NO_CONFIG, environment), ...scriptSteps(text, serial)];
    case "none":
      return withoutConfig(environment, "Unrecognized user-data format");
    case "cloud-config": {
      const address = environment.addresses?.private_ipv4 ?? "";
      if (!/^\d+\.\d+\.\d+\.\d+$/.test(address) || text.includes(SOME_ADDRESS)) {
        return cloudConfigSteps(text, environment);
      }
      const steps = cloudConfigSteps(text.replaceAll(address, SOME_ADDRESS), environment);
      return JSON.parse(JSON.stringify(steps).replaceAll(SOME_ADDRESS, address));
    }
  }
}

/**
 * Stands for a host's own address while a cloud-config is parsed. A thousand hosts of a group differ only in that, and no
 * address changes how YAML reads the text around it, so one parsed text serves them all.
 */
const SOME_ADDRESS = "255.255.255.254";

function cloudConfigSteps(text: string, environment: ApplyEnvironment): readonly Step[] {
  const parsed = parsedBefore(text);
  if (parsed.ok) return applySteps(parsed.value, environment);
  return withoutConfig(environment, parsed.diagnostics[0]?.found ?? "not a cloud-config");
}

/** The same hosts boot thousands of times in a campaign. */
const parsedBefore = remembered((text: string) => readCloudConfig(text, "user_data"), 1000);

function withoutConfig(environment: ApplyEnvironment, error: string): readonly Step[] {
  return [...applySteps(NO_CONFIG, environment), { step: "fail", error }];
}

/**
 * Saves a script to a file and runs it as a systemd unit (`runScript`; system/systemd.go,
 * `ExecuteScript`). The unit has Type=simple, so its job is done when bash has started, and a
 * failure of the script affects only the unit. systemd would keep such a transient unit in memory.
 * Here it is a file in /run, which does not survive a reboot either. bash receives the file's name
 * as an argument, so the interpreter and the options on its first line have no effect.
 */
function scriptSteps(text: string, serial: string): readonly Step[] {
  const path = `${SCRIPTS}/${serial}`;
  const unit = `coreos-cloudinit-${serial}.service`;
  const unitText = [
    "[Unit]",
    "Description=Unit generated and executed by coreos-cloudinit on behalf of user",
    "[Service]",
    `ExecStart=/bin/bash ${path}`,
    "",
  ].join("\n");
  return [
    file(path, text, 0o744),
    { step: "write-unit", unit, text: unitText, directory: RUN_UNITS },
    { step: "unit-command", unit, command: "start" },
    file(`${SCRIPTS}/unit-name`, unit, 0o644),
  ];
}

function file(path: string, content: string, mode: number): Step {
  return { step: "write-file", file: { path, content, encoding: "", owner: "", mode } };
}

const UNSET = new Map<string, string>();

/** The empty config that is merged with the host's metadata if there is no cloud-config. */
const NO_CONFIG: CloudConfig = {
  sshAuthorizedKeys: [],
  coreos: {
    etcd: UNSET,
    etcd2: UNSET,
    flannel: UNSET,
    fleet: UNSET,
    locksmith: UNSET,
    oem: { id: "", name: "", versionId: "", homeUrl: "", bugReportUrl: "" },
    update: { rebootStrategy: "", group: "", server: "" },
    units: [],
  },
  writeFiles: [],
  hostname: "",
  users: [],
  manageEtcHosts: "",
};
