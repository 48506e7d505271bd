/** Deliberate bugs of coreos-cloudinit, with descriptions. */
export const CLOUD_CONFIG_BUGS = {
  "cloudinit-drop-in-lost": "drop-ins are written only for units without content",
  "cloudinit-enable-needs-command": "a unit is enabled only if it also has a command",
  "cloudinit-runtime-unit-kept": "a unit with runtime is written to /etc, so it survives a reboot",
} as const;

export type CloudConfigBug = keyof typeof CLOUD_CONFIG_BUGS;
