/** Finds the Services to which an Ingress or an HTTPRoute leads a request. */
import type { Named } from "../../sim/manifests/index.js";

interface Rule {
  readonly namespace: string;
  /** Empty for any host. */
  readonly hosts: readonly string[];
  readonly path: string;
  readonly isExact: boolean;
  readonly service: string;
  /** A number, or the name of one of the Service's ports. */
  readonly port: unknown;
}

export type Backend = Pick<Rule, "namespace" | "service" | "port">;

/** A path that is rewritten, or is a pattern, does not say what its Service gets. */
const REWRITES = /rewrite|strip|use-regex|RegularExpression/i;

/** These kinds are not validated, so any key may be missing or wrong. */
const mapOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value);
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const mapsOf = (value: unknown) => listOf(value).map(mapOf);

function rulesOfHttpRoute({ item, namespace }: Named): Rule[] {
  const { rules, hostnames } = mapOf(item.get("spec").value);
  return mapsOf(rules).flatMap(({ matches = [{}], backendRefs }) =>
    mapsOf(matches).flatMap(({ path }) =>
      mapsOf(backendRefs).map((to) => ({
        namespace: `${to.namespace ?? namespace}`,
        hosts: listOf(hostnames).map(String),
        path: `${mapOf(path).value ?? "/"}`,
        isExact: mapOf(path).type === "Exact",
        service: `${to.name ?? ""}`,
        port: to.port,
      })),
    ),
  );
}

function rulesOfIngress({ item, namespace }: Named): Rule[] {
  const { rules, defaultBackend } = mapOf(item.get("spec").value);
  const paths = mapsOf(rules).flatMap(({ host, http }) =>
    mapsOf(mapOf(http).paths).map((each) => mapOf({ ...each, host })),
  );
  return [...paths, mapOf({ path: "", backend: defaultBackend })].flatMap(
    ({ host, path = "/", pathType, backend }) => {
      const { service, serviceName, servicePort } = mapOf(backend);
      const { name = serviceName, port } = mapOf(service);
      if (!name) return [];
      return {
        namespace,
        hosts: host ? [`${host}`] : [],
        path: `${path}`,
        isExact: pathType === "Exact",
        service: `${name}`,
        port: mapOf(port).number ?? mapOf(port).name ?? servicePort,
      };
    },
  );
}

/** As in Kubernetes, a prefix is one of whole segments. */
function takes({ path, isExact, hosts }: Rule, wanted: string, host: string | undefined): boolean {
  const fits = (name: string): boolean =>
    name === host || (name.startsWith("*.") && !!host?.endsWith(name.slice(1)));
  if (host !== undefined && hosts.length > 0 && !hosts.some(fits)) return false;
  return isExact ? wanted === path : `${wanted}/`.startsWith(`${path.replace(/\/?\*?$/, "")}/`);
}

/**
 * The backends of the longest path that matches. There are several if hosts or weights differ, and none if the routes do not tell.
 *
 * @param request - such as `GET /stream?x=1`
 * @param headers - a `Host` among them chooses the rules
 */
export function backendsFor(
  objects: readonly Named[],
  request: string,
  headers: readonly string[],
): Backend[] {
  const routes = objects.filter(({ kind }) => kind === "Ingress" || kind === "HTTPRoute");
  const wanted = /^[A-Z]+ (\/[^\s?]*)/.exec(request)?.[1];
  if (wanted === undefined || routes.some(({ item }) => REWRITES.test(JSON.stringify(item.value))))
    return [];
  const host = headers.map((each) => /^host:\s*([^\s:]+)/i.exec(each)?.[1]).find(Boolean);
  const fitting = routes
    .flatMap((each) => (each.kind === "Ingress" ? rulesOfIngress(each) : rulesOfHttpRoute(each)))
    .filter((rule) => takes(rule, wanted, host?.toLowerCase()));
  const weightOf = ({ path, isExact }: Rule): number => 2 * path.length + Number(isExact);
  const most = Math.max(...fitting.map(weightOf));
  return fitting.filter((rule) => weightOf(rule) === most);
}
