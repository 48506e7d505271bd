/** The image of samples/patroni/Dockerfile, from this machine's packages of Debian 12. */
import { existsSync } from "node:fs";
import { buildImage, layerOfMachine } from "../../../../images/testing.js";

const PACKAGES =
  "patroni patroni-3.0.2.egg-info click dateutil psutil psycopg2 six.py urllib3 yaml pkg_resources"
    .split(" ")
    .map((name) => `/usr/lib/python3/dist-packages/${name}`);
const FOLDERS = ["/usr/lib/python3.11", "/usr/lib/postgresql/15", "/usr/share/postgresql/15"];

export function buildPatroni(file: string): Promise<string> {
  const programs = layerOfMachine(
    "python3",
    "patroni",
    "/bin/sh",
    ...FOLDERS,
    ...PACKAGES.filter(existsSync),
  );
  // The compiler of queries would bring LLVM along, and these parts of Python have most of its size.
  const needed = Object.entries(programs).filter(
    ([path]) => !/llvm|libz3|bitcode|config-3|\/test\//i.test(path),
  );
  const own = {
    "/etc/passwd": "nobody:x:65534:65534::/tmp:/bin/sh\n",
    "/etc/nsswitch.conf": "passwd: files\nhosts: files dns\n",
    "/tmp": { mode: 0o1777 },
  };
  const settings = { Env: ["PATH=/usr/bin:/bin"] };
  return buildImage(file, {
    layers: [Object.fromEntries(needed), own],
    name: "patroni:1",
    settings,
  });
}
