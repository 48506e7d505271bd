/** Native programs need Linux. On a Mac, Orrery runs them from a container of its own. */
import { join } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { PACKAGE_FOLDER } from "../scenario/index.js";

/** The equal path keeps the name of a Compose project, and so the names of its images. */
const RUN =
  'docker run --rm -it -v /var/run/docker.sock:/var/run/docker.sock -v orrery-cache:/cache -v "$PWD:$PWD" -w "$PWD" orrery check .';

/** The commands that build the image and check the present folder in it. */
export function containerCommands(folder = PACKAGE_FOLDER): [build: string, run: string] {
  const file = quoteWord(join(folder, "deploy", "Dockerfile"));
  return [`docker build -t orrery -f ${file} ${quoteWord(folder)}`, RUN];
}

export function adviceWithoutNative(platform: NodeJS.Platform): string {
  const others = "Go and Node programs need none of this.";
  if (platform === "darwin")
    return `${others} For the rest, run Orrery in a container, which the socket lets control your Docker: ${containerCommands().join(" && ")}`;
  return `Use such a machine, or a Linux runner in CI. An amd64 container does not help on Apple silicon, because its emulation has no ptrace. ${others} \`check --exec\` runs any program in real time.`;
}
