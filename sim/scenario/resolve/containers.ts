import type { NodeIndex } from "../../../core/kernel/index.js";
import { imageReference } from "../../../core/models/container/index.js";
import type { RawContainers, RawUsers } from "../schema/containers.js";
import type { ContainersSpec, ImageSpec, UsersSpec } from "../spec/containers.js";
import type { SourceDocument } from "../yaml/document.js";
import type { Names } from "./names.js";

/**
 * Resolves the engines and images of a scenario. A layer given as a size alone belongs to one
 * image.
 */
export function resolveContainers(
  source: SourceDocument,
  raw: RawContainers | undefined,
  node: NodeIndex,
  services: Map<string, NodeIndex>,
): ContainersSpec | null {
  if (raw === undefined) return null;
  services.set("registry", node);
  const sizes = new Map<string, number>();
  const seen = new Set<string>();
  const images = Object.entries(raw.images).map(([written, image]): ImageSpec => {
    const name = imageReference(written);
    const path = ["containers", "images", written];
    if (seen.has(name)) {
      const found = `a second entry for the image ${name}`;
      source.report(
        path,
        "E_SCENARIO_DUPLICATE",
        found,
        "each image once",
        "Merge the two entries.",
        "key",
      );
    }
    seen.add(name);
    if (image.layers === undefined && image.file === undefined)
      source.report(
        path,
        "E_SCENARIO_VALUE",
        `the image ${name} without content`,
        "`layers` or `file`",
        "Add `layers: [100MB]`, or the file of `docker save`.",
        "key",
      );
    // A pull needs a layer to ask for.
    const layers = (image.layers ?? [1]).map((layer, i) => {
      if (typeof layer === "number") return { id: `${name}#${i + 1}`, bytes: layer };
      const known = sizes.get(layer.id);
      if (known !== undefined && known !== layer.size) {
        const found = `layer ${layer.id} of ${layer.size} bytes`;
        const expected = `${known} bytes, as in its first use`;
        source.report(
          [...path, "layers", i],
          "E_SCENARIO_VALUE",
          found,
          expected,
          "Correct the size, or use another id.",
        );
      }
      sizes.set(layer.id, layer.size);
      return { id: layer.id, bytes: layer.size };
    });
    return {
      name,
      ...(image.file !== undefined && { program: programOfImage(name) }),
      present: image.present || image.layers === undefined,
      layers,
      readyAfter: image.ready_after,
      exits: image.exits === "never" ? null : image.exits,
      stopTakes: image.stop_takes === "never" ? null : image.stop_takes,
      stopCode: image.stop_code,
      listens: image.listens,
    };
  });
  return {
    node,
    docker: {
      version: raw.docker,
      liveRestore: raw.live_restore,
      startTakes: raw.daemon_start,
    },
    flannel: raw.flannel,
    registryBandwidth: raw.registry.bandwidth,
    hostBandwidth: raw.host_bandwidth,
    images,
  };
}

/** The name of the program for an image with a file. No executable of a unit is called so. */
export const programOfImage = (image: string): string =>
  `image-${imageReference(image)
    .replace(/[^\w.-]/g, "_")
    .slice(-120)}`;

/** Resolves the users of a scenario and the balancers that they use. */
export function resolveUsers(
  source: SourceDocument,
  raw: RawUsers | undefined,
  names: Names,
  containers: ContainersSpec | null,
): { readonly users?: UsersSpec } {
  if (raw === undefined) return {};
  if (containers === null) {
    const found = "users without containers";
    const advice = "Balancers run only on hosts with container engines. Add `containers: {}`.";
    source.report(["users"], "E_SCENARIO_REFERENCE", found, "`containers`", advice, "key");
  }
  const { from, every, timeout } = raw;
  const through = names.hostList(["users", "through"], raw.through);
  return { users: { from, every, timeout, through } };
}
