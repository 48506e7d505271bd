import { USER_DATA } from "../../../core/host/index.js";
import { hosts, text } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { mergeCloudConfig } from "../yaml/merge-cloud-config.js";
import { defineAction } from "./define.js";

/** Adds to the user data of hosts, and has coreos-cloudinit apply it. */
export const setCloudConfig = defineAction({
  kinds: ["set-cloud-config"],
  about: "Change the cloud-config of hosts, and run coreos-cloudinit",
  keys: {
    hosts,
    cloud_config: text.describe(
      "Additions. Maps, units and files are merged by name, everything else is replaced",
    ),
  },
  fields: { hosts: json.nodes, cloudConfig: json.text },
  resolve: ({ cloud_config: added }) => ({
    cloudConfig: added.startsWith("#") ? added : `#cloud-config\n${added}`,
  }),
  perform(action, world) {
    for (const host of action.hosts) {
      const before =
        world.hosts[host]?.files.get(USER_DATA) ?? world.scenario.hosts[host]?.cloudConfig;
      const merged = mergeCloudConfig(before ?? "", action.cloudConfig);
      world.deliver(host, { kind: "install-file", path: USER_DATA, text: merged }, -1);
      world.deliver(
        host,
        { kind: "systemctl", verb: "restart", unit: "user-cloudinit.service" },
        -1,
      );
    }
  },
});
