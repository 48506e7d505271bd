/** The fields of a `host.not-modelled` fact. */
interface NotModelled {
  readonly unit: string;
  readonly program: string;
  readonly instead: string;
}

/** How a scenario gets the model of a service that matters, by the fact's `instead`. */
const MODELS: ReadonlyMap<string, string> = new Map([
  [
    "etcd",
    "start it from a unit, directly or with docker or podman, with its settings in flags, variables or a file that the host is given, and with hosts of the scenario as peers",
  ],
  ["coreos.etcd2", "use coreos.etcd2 and etcd2.service in place of etcd 0.4"],
  ["kubernetes", "make its hosts nodes under `kubernetes:`"],
  ["updater", "use the update units of the host's os.family"],
  ["lock-server", "add `update.fleet_lock`"],
]);

/** What is only a stand-in, and how to describe it. */
export interface StandInWords {
  readonly what: string;
  readonly advice: string;
  /** Both together. */
  readonly text: string;
}

/** Puts a stand-in into words. Null if no verdict depends on that program. */
export function standInWords({ unit, program, instead }: NotModelled): StandInWords | null {
  if (instead === "first-boot") {
    const what = "a real host may not boot, because its config seems not to fit the image";
    const advice =
      "correct what `orrery lint` finds in it, or accept it with `processes: { ignition: {} }`";
    return { what, advice, text: `${what}; ${advice}` };
  }
  if (instead === "etcd-server") {
    const what = `${unit} never joins the cluster, because no host is its etcd server ${program}`;
    const advice = "give the members of etcd their real addresses, with `address:` under `hosts`";
    return { what, advice, text: `${what}; ${advice}` };
  }
  const model = MODELS.get(instead);
  if (model === undefined) return null;
  const name = JSON.stringify(unit.startsWith("/") ? program : unit);
  const what = `${program} in ${unit} is only a stand-in that does nothing`;
  const advice = `${model}, or accept the stand-in with \`processes: { ${name}: {} }\``;
  return { what, advice, text: `${what}; ${advice}` };
}
