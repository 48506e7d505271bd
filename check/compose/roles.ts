/** What a service is for, as far as its name and its image say. */
import { isDatabase } from "../../sim/scenario/index.js";

/** `own` is any other service: the application, its workers and its jobs. */
export type Role = "store" | "tool" | "proxy" | "own";

const anyOf = (names: string): RegExp =>
  new RegExp(`(?:^|/)(?:${names.trim().split(/\s+/).join("|")})(?:/|$)`);

/** For people, and not for the application: consoles, dashboards, mail catchers and CI. */
const TOOL = anyOf(`phpmyadmin adminer pgadmin4? phppgadmin pgweb cloudbeaver dbgate mongo-express
  redis-commander redisinsight phpredisadmin kibana opensearch-dashboards kafka-ui kafdrop akhq flower
  swagger-ui swagger-editor jenkins sonarqube portainer watchtower dozzle grafana prometheus alertmanager
  cadvisor [\\w-]+[-_]exporter jaegertracing zipkin mailhog mailpit maildev mailcatcher smtp4dev`);
/** Beyond those of `isDatabase`. */
const STORE =
  anyOf(`elasticsearch opensearch meilisearch typesense solr cassandra scylla couchdb couchbase
  neo4j arangodb influxdb clickhouse mssql azure-sql-edge mysql-server percona percona-server
  mongodb-community-server redis-stack redis-stack-server keydb dragonfly timescaledb-ha dynamodb-local
  localstack azurite qdrant kafka cp-kafka zookeeper cp-zookeeper redpanda activemq eclipse-mosquitto pgbouncer`);
const PROXY = anyOf(
  "nginx nginx-proxy nginx-unprivileged openresty caddy caddy-docker-proxy traefik haproxy envoy httpd varnish",
);

/** @param image - undefined if the service has only `build` */
export function roleOf(name: string, image: string | undefined, isBuilt: boolean): Role {
  const repository = (image ?? "").replace(/@.*|:[^/]*$/g, "");
  // The image of a built service has a name of its owner's choice.
  if (isBuilt) return isDatabase(name, "") ? "store" : "own";
  if (TOOL.test(repository)) return "tool";
  if (isDatabase(name, repository) || STORE.test(repository)) return "store";
  return PROXY.test(repository) ? "proxy" : "own";
}

/** A project often builds its proxy only to add the settings. */
export const isNamedAsProxy = (name: string): boolean => name === "proxy" || PROXY.test(name);

/** The starts, and all that they lead to. */
export function reachable<Item>(
  starts: readonly Item[],
  next: (item: Item) => readonly Item[],
): Set<Item> {
  const found = new Set(starts);
  // The loop also visits the items that it adds.
  for (const item of found) for (const other of next(item)) found.add(other);
  return found;
}
