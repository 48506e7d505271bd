/** Finds the Services to which an Ingress or an HTTPRoute leads a request. */
import type { Named } from "./item.js";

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

// biome-ignore lint/suspicious/noExplicitAny: these kinds are not validated, so any key may be missing or wrong
const listOf = (value: unknown): any[] => (Array.isArray(value) ? value.map(Object) : []);

function rulesOf({ item, kind, namespace }: Named): Rule[] {
  const { rules, hostnames, defaultBackend } = Object(item.get("spec").value);
  if (kind === "HTTPRoute")
    return listOf(rules).flatMap(({ matches = [{}], backendRefs }) =>
      listOf(matches).flatMap(({ path }) =>
        listOf(backendRefs).map((to) => ({
          namespace: to.namespace ?? namespace,
          hosts: listOf(hostnames).map(String),
          path: `${path?.value ?? "/"}`,
          isExact: path?.type === "Exact",
          service: to.name,
          port: to.port,
        })),
      ),
    );
  const paths = listOf(rules).flatMap(({ host, http }) =>
    listOf(http?.paths).map((each) => ({ ...each, host })),
  );
  return [...paths, { path: "", backend: defaultBackend }].flatMap(
    ({ host, path = "/", pathType, backend }) => {
      const { name = backend?.serviceName, port } = Object(backend?.service);
      const rule = {
        namespace,
        hosts: host ? [`${host}`] : [],
        path: `${path}`,
        isExact: pathType === "Exact",
      };
      return name
        ? { ...rule, service: name, port: port?.number ?? port?.name ?? backend.servicePort }
        : [];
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
    .flatMap(rulesOf)
    .filter((rule) => takes(rule, wanted, host?.toLowerCase()));
  const weightOf = ({ path, isExact }: Rule): number => 2 * path.length + Number(isExact);
  const most = Math.max(...fitting.map(weightOf));
  return fitting.filter((rule) => weightOf(rule) === most);
}
