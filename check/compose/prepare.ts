/** Chooses the container in which the command `prepare` runs. */
import type { ComposeFile } from "./file.js";
import { frontPortsOf, portsOf } from "./ports.js";
import { isBuilt, isJob, roleOfService, type Service, servicesBehind } from "./services.js";

const firstFilled = (...choices: readonly Service[][]): Service[] =>
  choices.find((services) => services.length > 0) ?? [];

/** The services that the client writes to. A port that no service names is an inner one of the application. */
function servicesAt(ports: readonly number[], all: readonly Service[]): Service[] {
  const having = (side: "published" | "target"): Service[] =>
    all.filter((service) =>
      portsOf(service)
        .flat()
        .some((port) => ports.includes(port[side])),
    );
  const servers = all.filter((service) => !isJob(service, all));
  const own = servers.filter((service) => roleOfService(service) === "own");
  return firstFilled(having("published"), having("target"), own.filter(isBuilt), own, servers);
}

/** A proxy has none of the application's code. Its own settings may be all that names the service behind it. */
function behindProxy(front: Service, all: readonly Service[]): Service[] {
  if (roleOfService(front) !== "proxy") return [front];
  const isServer = (service: Service): boolean =>
    roleOfService(service) === "own" && !isJob(service, all);
  const behind = servicesBehind(front, all).filter(isServer);
  const built = all.filter((service) => isServer(service) && isBuilt(service));
  return firstFilled(behind.filter(isBuilt), behind, built, [front]);
}

/** Gives the option `prepare` to the service that the client writes to, and to the equal members of its cluster. */
export function withPrepare(file: ComposeFile, all: readonly Service[]): readonly Service[] {
  const { prepare, ports = frontPortsOf(all) } = file.options;
  if (!prepare?.trim()) return all;
  const candidates = servicesAt(ports, all).flatMap((front) => behindProxy(front, all));
  // Of a web page and its API, only the API has the migrations.
  const withStore = candidates.filter(({ dependencies }) =>
    all.some(
      (other) => Object.hasOwn(dependencies, other.name) && roleOfService(other) === "store",
    ),
  );
  const own = candidates.filter((service) => roleOfService(service) === "own");
  const [first] = firstFilled(withStore.filter(isBuilt), own, candidates);
  const command = file.secrets.mask(prepare);
  return all.map((service) =>
    candidates.includes(service) && service.container.image === first?.container.image
      ? { ...service, container: { ...service.container, prepare: command } }
      : service,
  );
}
