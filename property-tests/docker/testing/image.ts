/** What the test of Orrery's own image needs: a project, and stand-ins for the base images. */
import { cpSync, mkdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { buildImage, type Layer, layerOfMachine } from "../../../sim/images/testing.js";
import { buildPatroni } from "../../../sim/programs/pods/api/testing/patroni.js";
import { output } from "../../testing/debian.js";

export { containerCommands } from "../../../sim/simulation/in-container.js";

/** The server keeps its files in no volume, so the check must find that a new container lacks them. */
export const PROJECT = {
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
export async function prepare(kit: string, folder: string): Promise<void> {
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
    name: "node:26-slim",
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
