import { IGNITION_SHAPES, readShapes, type Shapes } from "../ignition/index.js";

/** One version of one variant of Butane. */
export interface Dialect {
  readonly variant: "fcos" | "flatcar";
  /** Minor version of the variant fcos, whose additions Flatcar lacks: -1 there. */
  readonly fcos: number;
  /** Minor version of the Ignition specification that it translates to. */
  readonly minor: number;
  /** With Ignition's names of keys. `snake` gives Butane's. */
  readonly shapes: Shapes;
}

/** For each version 1.N.0 of a variant, the minor version of the Ignition specification. */
const VERSIONS = { fcos: [0, 1, 2, 2, 3, 4, 5, 6], flatcar: [3, 4] } as const;

/** The versions that Orrery reads, in words. */
export const DIALECTS = "flatcar 1.0.0 to 1.1.0 and fcos 1.0.0 to 1.7.0";

/** What Butane adds to Ignition's keys, by the version of the specification. */
const BASE = {
  Config: "version variant",
  Resource: "inline local@1",
  Reference: "inline@1 local@1",
  PasswdUser: "sshAuthorizedKeysLocal[]@4",
  Storage: "trees:Tree[]@1",
  Tree: "group:Owner@6 local! path user:Owner@6 fileMode:int@6 dirMode:int@6",
  Filesystem: "withMountUnit:bool@1",
  Unit: "contentsLocal@4",
  Dropin: "contentsLocal@4",
};

/** What the variant fcos adds, by its own version. */
const FCOS = {
  Config: "bootDevice:BootDevice@3 grub:Grub@5",
  BootDevice: "layout luks:BootLuks mirror:Mirror",
  BootLuks: "cex:Cex@6 discard:bool@5 device@6 tang:Tang[] threshold:int tpm2:bool",
  Mirror: "devices[]",
  Grub: "users:GrubUser[]",
  GrubUser: "name! passwordHash",
};

/** Returns a stable version of the variants fcos and flatcar; null for any other. */
export function dialectOf(variant: string, version: string): Dialect | null {
  if (variant !== "fcos" && variant !== "flatcar") return null;
  const own = Number(/^0*1\.(\d+)\.0+$/.exec(version)?.[1]);
  const minor = VERSIONS[variant][own];
  if (minor === undefined) return null;
  const fcos = variant === "fcos" ? own : -1;
  const shapes = readShapes([IGNITION_SHAPES, minor], [BASE, minor], [FCOS, fcos]);
  shapes.set("Ignition", shapes.get("Ignition")?.filter(({ key }) => key !== "version") ?? []);
  return { variant, fcos, minor, shapes };
}

/** Returns Butane's name of a key of Ignition: `sizeMiB` is `size_mib`. */
export const snake = (key: string): string => key.replace(/MiB|[A-Z]/g, "_$&").toLowerCase();
