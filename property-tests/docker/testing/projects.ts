/** The projects that real Docker and the simulation both put through drills. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildImage } from "../../../sim/images/testing.js";

/** The drills that Docker can do. It has no power to lose. */
export const DRILLS = [
  "db is killed",
  "db starts 40 s late",
  "containers are replaced",
  "the host reboots",
] as const;

export type DrillName = (typeof DRILLS)[number];

/** `recovers`: a new write succeeds, and an earlier one is read back. */
export type Outcome = "recovers" | "stays down" | "loses a write";

/** By the name of a project. */
export type Outcomes = Record<string, Partial<Record<DrillName, Outcome>>>;

export interface Project {
  /** Such as `exit-1-on-failure`. It is also the name of the Compose project. */
  readonly name: string;
  readonly atLoss: string;
  readonly policy: string;
}

const projectOf = (atLoss: string, policy: string): Project => ({
  name: `${atLoss}-${policy.replace(":", "-")}`,
  atLoss,
  policy,
});

export const PROJECTS: readonly Project[] = [
  ...["no", "on-failure", "always", "unless-stopped"].flatMap((policy) =>
    ["exit-0", "exit-1", "retry"].map((atLoss) => projectOf(atLoss, policy)),
  ),
  // Docker's delays double, so the first limit is reached before a late database comes, and the second is not.
  projectOf("exit-1", "on-failure:7"),
  projectOf("exit-1", "on-failure:12"),
];

export const IMAGE = "app:1";
export const PORT = 8000;
export const REQUESTS = ["--write", "PUT /{key}/{value}", "--read", "GET /{key}"];

/** Writes the Compose file of a project, and returns its path. */
export function writeProject(folder: string, { name, atLoss, policy }: Project): string {
  const path = join(folder, `${name}.yaml`);
  const services = {
    web: {
      build: ".",
      image: IMAGE,
      command: "web",
      restart: policy,
      environment: { AT_LOSS: atLoss },
      depends_on: ["db"],
    },
    db: { image: IMAGE, command: "db", restart: "always", volumes: ["data:/data"] },
  };
  writeFileSync(path, JSON.stringify({ name, services, volumes: { data: {} } }));
  return path;
}

/** Compiles the servers, and returns the path of the archive of their image. */
export async function writeImage(folder: string): Promise<string> {
  const [program, archive] = [join(folder, "app"), join(folder, "app.tar")];
  // From the checkout, because tests run a built copy of this file.
  const source = "property-tests/docker/testing/app.c";
  // The linker warns of the lookup of names, which this glibc has built in.
  execFileSync("cc", ["-O1", "-static", "-o", program, source], { stdio: "pipe" });
  const files = {
    "/app": { content: readFileSync(program) },
    "/data": {},
    "/etc": {},
    "/etc/nsswitch.conf": "hosts: files dns\n",
  };
  await buildImage(archive, { name: IMAGE, layers: [files], settings: { Entrypoint: ["/app"] } });
  return archive;
}
