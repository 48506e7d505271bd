/** In a scenario file, the keys of a group of hosts that runs only these units. @param position - among such groups */
export function plainHost(
  position: number,
  units: readonly object[],
  more: object = {},
): Readonly<Record<string, unknown>> {
  const coreos = { update: { "reboot-strategy": "off" }, ...more, units };
  return {
    address: `10.0.${position + 2}.1`,
    member: false,
    os: { version: "1000.0.0" },
    boot: "1s..2s",
    cloud_config: `#cloud-config\n${JSON.stringify({ coreos })}\n`,
  };
}

/** The name by which a scenario means the hosts of a daemon. */
export const groupOfDaemon = ({ program }: { readonly program: string }): string =>
  program.toLowerCase().replace(/[^a-z0-9]+/g, "-");
