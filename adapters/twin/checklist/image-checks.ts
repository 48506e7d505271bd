/** The checks of the checklist that ask whether the hosts can install the image, or have it already. */
import { basename } from "node:path";
import { spareSlot } from "../../../core/operate/rollout/index.js";
import { bootedSlot } from "../../../core/operate/status/index.js";
import {
  type Contents,
  type Image,
  imageName,
  labelOf,
  type Pin,
  pinOf,
  transportOf,
} from "../steps/index.js";
import { compareBuilds, slotWith } from "./builds.js";
import type { Evidence, Examined, Finding } from "./evidence.js";

const KINDS = { file: "a file", reference: "a URL or reference", none: "no --image" } as const;

const fails = (text: string): Finding => ({ result: "fails", text });

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;

function onInstalling({ examined }: Evidence, find: (host: Examined) => Finding[]): Finding[] {
  return examined
    .filter(({ installs, images }) => installs && images !== null)
    .flatMap((each) => find(each).map((finding) => ({ ...finding, host: each.host })));
}

export function image(evidence: Evidence): Finding[] {
  return [...onInstalling(evidence, (host) => ofInstalling(evidence, host)), ...onOthers(evidence)];
}

function ofInstalling({ config, image: source, contents }: Evidence, host: Examined): Finding[] {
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
  return [
    ...missingExtensions(host, source),
    wrongBoard(host, read, source) ?? ofContents(read, source, config.version),
  ];
}

/** Hosts that won't install the image, or have done so already, count as done only if it is what they have. */
function onOthers(evidence: Evidence): Finding[] {
  const { config, contents, examined, image: source } = evidence;
  if (source === null) return [];
  const misfitOf = (host: Examined): Finding | null =>
    host.images?.includes(source.kind) === false
      ? wrongKind(host, source, config.version)
      : wrongBoard(host, contents.get(host.status.system), source);
  const observed = new Set(config.observed);
  const own = examined.filter(({ host }) => !observed.has(host));
  // A fleet with several kinds of hosts gets one version from several images, one after the other.
  const result = own.some((host) => misfitOf(host) === null) ? "remark" : "fails";
  return own
    .filter(({ installs }) => !installs)
    .flatMap((host) => {
      const misfit = misfitOf(host);
      const findings: Finding[] =
        misfit === null ? ofOther(evidence, host, source) : [{ ...misfit, result }];
      return findings.map((finding) => ({ ...finding, host: host.host }));
    });
}

function ofOther({ config, contents }: Evidence, host: Examined, source: Image): Finding[] {
  const slot = slotWith(host, config.version);
  const pin = pinOf(source);
  // The digest is part of the version, so it is compared even if the registry doesn't answer.
  if (pin !== undefined) return slot !== undefined && pin.error === "" ? [ofPin(host, pin)] : [];
  const read = contents.get(host.status.system);
  const found = read === undefined ? [] : [ofContents(read, source, config.version)];
  if (found.some(({ result }) => result === "fails" || result === "unknown")) return found;
  if (slot === undefined && host.status.version !== config.version) return [];
  const parts = read?.kind === "read" ? read.parts : [];
  return [compareBuilds(slot, parts, shortName(source), config.version)];
}

const shortName = (source: Image): string =>
  source.kind === "file" ? basename(source.path) : imageName(source);

function wrongBoard(
  { premises }: Examined,
  read: Contents | undefined,
  source: Image,
): Finding | null {
  const own = premises === null || typeof premises === "string" ? "" : premises.compatible;
  const compatible = read?.kind === "read" ? read.compatible : null;
  if (compatible === null || own === "" || compatible === own) return null;
  return fails(`is "${own}", but ${shortName(source)} is for "${compatible}"`);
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

function ofContents(read: Contents, source: Image, wanted: string): Finding {
  const name = shortName(source);
  if (read.kind !== "read")
    return {
      result: read.kind === "wrong" ? "fails" : "unknown",
      text: `${name} cannot be read`,
      detail: read.reason,
    };
  const { version, compatible } = read;
  if (version !== null && version !== wanted)
    return fails(`${name} has version ${version}, not ${wanted}`);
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
  return onInstalling(evidence, ({ standing, status, premises }): Finding[] => {
    // The upload of an update that has begun may take up the room already.
    if (standing !== "todo") return [];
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
    const parts = (read?.kind === "read" ? read.parts : []).filter(
      ({ slotClass }) => slotClass === "" || slot.startsWith(`${slotClass}.`),
    );
    if (premises.slotBytes === null || parts.length === 0) return findings;
    // Of a bundle with variants, the host's own is at least the smallest.
    const written = Math.min(...parts.map(({ bytes }) => bytes));
    const text = `the image has ${mebibytes(written)}, and the slot ${mebibytes(premises.slotBytes)}`;
    return [...findings, { result: written > premises.slotBytes ? "fails" : "ok", text }];
  });
}
