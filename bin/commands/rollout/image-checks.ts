/** The checks of the checklist that ask whether the hosts can install the image. */
import { basename } from "node:path";
import {
  type Contents,
  type Image,
  labelOf,
  type Pin,
  pinOf,
  transportOf,
} from "../../../adapters/rollout/index.js";
import { spareSlot } from "../../../core/rollout/index.js";
import { bootedSlot } from "../../../core/status/index.js";
import type { Evidence, Examined, Finding } from "./evidence.js";
import { imageName } from "./image.js";

const KINDS = { file: "a file", reference: "a URL or reference", none: "no --image" } as const;

const fails = (text: string): Finding => ({ result: "fails", text });

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;

function onInstalling({ examined }: Evidence, find: (host: Examined) => Finding[]): Finding[] {
  return examined
    .filter(({ installs, images }) => installs && images !== null)
    .flatMap((each) => find(each).map((finding) => ({ ...finding, host: each.host })));
}

export function image(evidence: Evidence): Finding[] {
  const { config, image: source, contents } = evidence;
  return onInstalling(evidence, (host) => {
    if (!host.images?.includes(source?.kind ?? null))
      return [wrongKind(host, source, config.version)];
    const pin = pinOf(source);
    const read = contents.get(host.status.system);
    if (pin !== undefined) return [ofPin(host, pin)];
    if (source === null)
      return [
        { result: "remark", text: `fetches ${config.version} itself, so no image was examined` },
      ];
    if (read === undefined)
      return [
        {
          result: "remark",
          text: `${imageName(source)} is not examined; its version is checked on the host`,
        },
      ];
    return [...missingExtensions(host, source), ofContents(host, read, source, config.version)];
  });
}

function wrongKind({ status, images }: Examined, source: Image | null, version: string): Finding {
  const followed = /(?:docker:\/\/|registry:)([^@]*?)(?::[^:/@]*)?(?:@.*)?$/.exec(
    bootedSlot(status)?.image?.reference ?? "",
  )?.[1];
  if (followed !== undefined && source?.kind !== "reference")
    return fails(
      `boots a container image, which a version doesn't name; add one, as in --image ${followed}:${version}`,
    );
  const wanted = (images ?? []).map((kind) => KINDS[kind ?? "none"]).join(" or ");
  return fails(`${status.system} needs ${wanted}, but got ${KINDS[source?.kind ?? "none"]}`);
}

function ofPin({ status }: Examined, pin: Pin): Finding {
  const { repository, digest, label, error } = pin;
  const name = `${repository}@${digest}`;
  if (status.system !== "bootc" && status.system !== "rpm-ostree")
    return fails(`${status.system} cannot install a container image`);
  if (label !== null && label !== labelOf(pin.version))
    return fails(`${name} has version ${label}, not ${labelOf(pin.version)}`);
  if (status.system === "rpm-ostree" && transportOf(pin, status) === "")
    return fails(
      `has booted no container image yet; say how to check it, as in --image ostree-image-signed:docker://${name}`,
    );
  if (error !== "") return { result: "unknown", text: `${name} could not be read`, detail: error };
  return {
    result: "ok",
    text: `${name}, ${label === null ? "without a version label" : `version ${label}`}`,
  };
}

function missingExtensions({ premises }: Examined, source: Image): Finding[] {
  if (premises === null || typeof premises === "string" || source.kind !== "file") return [];
  const given = (source.extensions ?? []).map(({ path }) =>
    basename(path).replace(/^flatcar_test_update-/, ""),
  );
  const missing = premises.extensions.filter((name) => !given.includes(name));
  const flags = missing.map((name) => `--extension ${name}`).join(" ");
  return missing.length === 0
    ? []
    : [fails(`flatcar-update needs the release's extensions too; add ${flags}`)];
}

function ofContents(
  { premises }: Examined,
  read: Contents,
  source: Image,
  wanted: string,
): Finding {
  const name = source.kind === "file" ? basename(source.path) : imageName(source);
  if (read.kind !== "read")
    return {
      result: read.kind === "wrong" ? "fails" : "unknown",
      text: `${name} cannot be read`,
      detail: read.reason,
    };
  const { version, compatible } = read;
  const own = premises === null || typeof premises === "string" ? "" : premises.compatible;
  if (version !== null && version !== wanted)
    return fails(`${name} has version ${version}, not ${wanted}`);
  if (compatible !== null && own !== "" && compatible !== own)
    return fails(`is "${own}", but ${name} is for "${compatible}"`);
  const parts = [
    version === null
      ? `${name} names no version, so that is checked after the boot`
      : `${name} has version ${version}`,
    ...(compatible === null ? [] : [`for "${compatible}"`]),
    ...(source.kind === "file" ? [`sha256:${source.sha256}`] : []),
  ];
  return { result: version === null ? "remark" : "ok", text: parts.join(", ") };
}

export function space(evidence: Evidence): Finding[] {
  const { image: source, contents } = evidence;
  return onInstalling(evidence, ({ status, premises }): Finding[] => {
    if (premises === null || typeof premises === "string" || source === null) return [];
    const findings: Finding[] = [];
    if (source.kind === "file") {
      // As the upload chooses: /run is memory, so half of it stays free. Extensions wait in /var/tmp.
      const { freeInRun, freeInVarTmp } = premises;
      const extensions = (source.extensions ?? []).reduce((sum, { bytes }) => sum + bytes, 0);
      const needed = extensions + ((freeInRun ?? 0) > 2 * source.bytes ? 0 : source.bytes);
      const upload = `the upload of ${mebibytes(source.bytes + extensions)}`;
      if (needed > 0 && freeInVarTmp === null)
        findings.push({ result: "unknown", text: "df doesn't say what is free in /var/tmp" });
      else if (needed > (freeInVarTmp ?? 0))
        findings.push(fails(`${upload} fits neither /run nor /var/tmp`));
      else findings.push({ result: "ok", text: `${upload} fits` });
    }
    const read = contents.get(status.system);
    const slot = spareSlot(status)?.name ?? "";
    const sizes = (read?.kind === "read" ? read.sizes : []).filter(
      ([slotClass]) => slotClass === "" || slot.startsWith(`${slotClass}.`),
    );
    if (premises.slotBytes === null || sizes.length === 0) return findings;
    // Of a bundle with variants, the host's own is at least the smallest.
    const written = Math.min(...sizes.map(([, bytes]) => bytes));
    const text = `the image has ${mebibytes(written)}, and the slot ${mebibytes(premises.slotBytes)}`;
    return [...findings, { result: written > premises.slotBytes ? "fails" : "ok", text }];
  });
}
