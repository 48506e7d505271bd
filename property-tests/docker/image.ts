/** Builds `deploy/Dockerfile` from the packed Orrery, and checks a Compose project in Python with the commands that a Mac gets. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { buildPatroni } from "../../adapters/programs/pods/api/testing/patroni.js";
import { buildImage, type Layer, layerOfMachine } from "../../sim/images/testing.js";
import { containerCommands } from "../../sim/simulation/in-container.js";
import { output } from "../testing/debian.js";
import { provideKit } from "./kit.js";
import { call, Engine, inLab } from "./real.js";

/** Each container keeps its files in its own layer, so the check must find that `up` loses them. */
const PROJECT = {
  "compose.yaml": `services:
  web:
    image: patroni:1
    command: python3 /app.py
    volumes: [./app.py:/app.py]
    ports: ["5000:5000"]
    restart: always
`,
  "compose.override.yaml": "services: { web: { environment: { STORE: /tmp } } }\n",
  "orrery.yaml": "write: PUT /{key} {value}\nread: GET /{key}\njunit: orrery.xml\n",
  "app.py": `import http.server, os
class Handler(http.server.SimpleHTTPRequestHandler):
    def do_PUT(self):
        with open(self.path[1:], "wb") as file:
            file.write(self.rfile.read(int(self.headers["content-length"])))
        os.sync()
        self.send_response(204)
        self.end_headers()
os.chdir(os.environ["STORE"])
http.server.HTTPServer(("", 5000), Handler).serve_forever()
`,
};

/** The lab reaches no registry. So this machine gives stand-ins for both base images, with npm's cache filled. */
async function prepare(kit: string, folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, "warm"), { recursive: true });
  const tarball = output("npm", ["pack", "--silent", "--pack-destination", folder]).trim();
  output("tar", ["-xzf", tarball], folder);
  const [warm, cache] = [join(folder, "warm"), join(folder, "npm")];
  cpSync(join(folder, "package/package.json"), join(warm, "package.json"));
  output("npm", ["pkg", "delete", "devDependencies", "scripts"], warm);
  output("npm", ["install", "--ignore-scripts", "--cache", cache], warm);
  const npm = realpathSync(output("sh", ["-c", "command -v npm"]).trim());
  const programs = [
    process.execPath,
    "/bin/sh",
    "env",
    "ln",
    "chmod",
    dirname(dirname(npm)),
    cache,
  ];
  const base: Layer = {
    ...layerOfMachine(...programs),
    "/usr/local/bin/npm": { link: npm },
    "/tmp": { mode: 0o1777 },
  };
  const Env = [
    `PATH=/usr/local/bin:/usr/bin:${dirname(process.execPath)}`,
    `npm_config_cache=${cache}`,
    `npm_config_registry=${output("npm", ["config", "get", "registry"]).trim()}`,
    "npm_config_offline=true",
  ];
  await buildImage(join(folder, "base.tar"), {
    name: "node:22-slim",
    layers: [base],
    settings: { Env },
  });
  const fileOf = (path: string): Layer[string] => ({ content: readFileSync(join(kit, path)) });
  const client = {
    "/usr/local/bin/docker": fileOf("debian/usr/bin/docker"),
    "/usr/local/libexec/docker/cli-plugins/docker-compose": fileOf("bin/docker-compose"),
  };
  await buildImage(join(folder, "client.tar"), { name: "docker:28-cli", layers: [client] });
  await buildPatroni(join(folder, "python.tar"));
}

const { WORK: isInLab, KIT: kit = provideKit() } = process.env;
const prepared = join(kit, "image");
if (!isInLab) await prepare(kit, prepared);

await inLab(async (work) => {
  const engine = new Engine(work, "classic");
  await engine.start();
  for (const name of ["base", "client", "python"])
    await call("docker", "load", "--input", join(prepared, `${name}.tar`));
  const cwd = join(work, "my project");
  mkdirSync(cwd);
  for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(cwd, name), text);
  const [build, run] = containerCommands(join(prepared, "package"));
  // The lab has no terminal, and its engine has a socket of its own.
  const own = run.replace(" -it", "").replace("/var/run/docker.sock:", `${work}/docker.sock:`);
  const { status } = spawnSync("sh", ["-c", `${build} && ${own}`], { cwd, stdio: "inherit" });
  await engine.stop();
  assert.equal(status, 1);
  const report = join(cwd, "orrery.xml");
  assert.match(
    existsSync(report) ? readFileSync(report, "utf8") : "",
    /containers are replaced".*>\s*<failure/,
  );
  console.log("The image has given the verdict and its JUnit report.");
});
