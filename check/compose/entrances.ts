/** Where the requests of a project may go. The file alone cannot say: a dashboard depends on a service just as its proxy does. */
import { type Entrance, type FoundRequests, readText } from "../../sim/scenario/index.js";
import { ComposeFile, type ComposeOptions } from "./file.js";
import { frontPortsOf, publishedPortsOf } from "./ports.js";
import { hostsOf, isBuilt, isJob, roleOfService, type Service, servicesOf } from "./services.js";

export interface ComposeEntrances {
  /** The default of the client's ports. Empty if nothing is published. */
  readonly frontPorts: readonly number[];
  /** In the order in which the client tries them. */
  readonly entrances: readonly Entrance[];
  /** The variables of each service that the client may log in to, with their secrets. */
  readonly variables: readonly Readonly<Record<string, string>>[];
  /** The values of `publish` that lead the client to these servers, and to no other that has the same inner port. */
  publishFor(servers: FoundRequests["servers"]): string[];
}

/** The user's services, with the proxies first. A write to a database behind them would pass without testing the application. */
function applicationOf(all: readonly Service[]): Service[] {
  const servers = all.filter((service) => !isJob(service, all));
  const own = servers.filter((service) => roleOfService(service) === "own");
  // An unknown image that another one needs, and that needs nothing itself, may be a database.
  const mayBeStore = ({ name, dependencies }: Service): boolean =>
    Object.keys(dependencies).length === 0 &&
    own.some((other) => Object.hasOwn(other.dependencies, name));
  const builtImages = own.filter(isBuilt).map(({ container }) => container.image);
  const isOfUser = (service: Service): boolean =>
    builtImages.length > 0 ? builtImages.includes(service.container.image) : !mayBeStore(service);
  return [
    ...servers.filter((service) => roleOfService(service) === "proxy"),
    ...own.filter(isOfUser),
  ];
}

/** Only services of one image can be replicas of each other. */
function hostsByImage(services: readonly Service[]): string[][] {
  const images = new Set(services.map(({ container }) => container.image));
  return [...images].map((image) =>
    services.filter(({ container }) => container.image === image).flatMap(hostsOf),
  );
}

/** It needs no image. Undefined if the file has a problem, which `readCompose` reports. */
export function entrancesOf(path: string, options: ComposeOptions): ComposeEntrances | undefined {
  const text = readText(path, "a Compose file");
  if (!text.ok) return undefined;
  const file = new ComposeFile(text.value, path, options);
  const all = servicesOf(file);
  if (file.hasProblems) return undefined;
  const frontPorts = frontPortsOf(all);
  const inFront = all.filter((service) =>
    publishedPortsOf([service]).some((port) => frontPorts.includes(port)),
  );
  const stores = inFront.filter((service) => roleOfService(service) === "store");
  const front = inFront.filter((service) => !stores.includes(service));
  const application = applicationOf(all);
  const behind = application.filter((service) => !front.includes(service));
  const entrances = [
    { groups: [front.flatMap(hostsOf)], ports: publishedPortsOf(front) },
    { groups: hostsByImage(behind), ports: publishedPortsOf(behind) },
    { groups: hostsByImage(application) },
    { groups: [stores.flatMap(hostsOf)], ports: publishedPortsOf(stores) },
  ].filter(({ groups, ports }) => (ports ?? groups).length > 0);
  const { secrets } = file;
  return {
    frontPorts,
    entrances,
    variables: [...new Set([...front, ...application])].map(({ container: { environment = {} } }) =>
      Object.fromEntries(
        Object.entries(environment).map(([name, value]) => [name, secrets.reveal(value)]),
      ),
    ),
    publishFor: (servers) =>
      all.flatMap((service) => {
        const ports = servers
          .filter(({ host }) => hostsOf(service).includes(host))
          .map(({ port }) => port)
          .filter((port) => !publishedPortsOf([service]).includes(port));
        return [...new Set(ports)].map((port) => `${service.name}:${port}`);
      }),
  };
}
