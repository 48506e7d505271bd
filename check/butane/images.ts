/** Gives each container of a config its image: a file of `--image`, or that of the local engine. */
import type { Diagnostic } from "../../core/kernel/index.js";
import { shortImageName } from "../../core/models/container/index.js";
import {
  adviceOnMissing,
  ImageError,
  type ImageSource,
  imageIdOf,
  needsArchive,
} from "../../sim/images/index.js";
import type { Start } from "../../sim/scenario/index.js";

export interface FoundImage extends ImageSource {
  readonly id: string;
}

/** A diagnostic without its place. `word` is on the line of the config that it is about. */
export interface Remark extends Pick<Diagnostic, "severity" | "found" | "expected" | "advice"> {
  readonly word?: string;
}

export const stemOf = (unit: string): string => unit.replace(/\.(?:service|container)$/, "");

/**
 * @param files - by the name of an image or of its unit
 * @param hasLeftOut - whether units were left out, whose images may still be given
 */
export function findImages(
  starts: readonly Start[],
  files: Readonly<Record<string, string>>,
  hasLeftOut: boolean,
): { readonly images: FoundImage[]; readonly remarks: Remark[] } {
  const named = starts.filter((start) => start.kind === "image");
  const computed = starts.filter((start) => start.kind === "computed");
  const fits = (name: string, { image, unit }: (typeof named)[number]): boolean =>
    shortImageName(name) === shortImageName(image) || stemOf(name) === stemOf(unit);
  const sources = new Map<string, ImageSource & { readonly unit?: string }>();
  for (const start of named) {
    const { image, unit } = start;
    const file = Object.entries(files).find(([name]) => fits(name, start))?.[1];
    if (sources.get(shortImageName(image))?.file === undefined)
      sources.set(shortImageName(image), { image, file, unit });
  }
  const remarks = starts.flatMap((start) => (start.kind === "file" ? remarkOnFile(start) : []));
  const others = Object.entries(files).filter(([name]) => !named.some((each) => fits(name, each)));
  for (const [image, file] of others) {
    if (computed.length > 0) sources.set(shortImageName(image), { image, file });
    // After a typing error, the engine's image would be tested in place of the file.
    else if (named.length > 0)
      remarks.push({
        severity: hasLeftOut ? "warning" : "error",
        found: `no use for the image ${image}`,
        expected: [...new Set(named.map((each) => each.image))].join(" or "),
        advice: "Correct --image.",
      });
  }
  if (others.length === 0) remarks.push(...computed.map(remarkOnComputed));
  const images = [...sources.values()].flatMap(({ unit, ...source }): FoundImage[] => {
    try {
      return [{ ...source, id: imageIdOf(source) }];
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      const { found, expected } = error;
      const advice = needsArchive(source, error) ? adviceOn(source.image, unit) : error.advice;
      const word = shortImageName(source.image).replace(/:latest$/, "");
      remarks.push({ severity: "error", found, expected, advice, word });
      return [];
    }
  });
  return { images, remarks };
}

function adviceOn(image: string, unit?: string): string {
  const other = unit === undefined ? "" : `. Or leave the unit out with --without ${stemOf(unit)}`;
  return adviceOnMissing(image) + other;
}

function remarkOnComputed({ unit, word }: Extract<Start, { kind: "computed" }>): Remark {
  return {
    severity: "error",
    found: `the image ${word} in ${unit}`,
    expected: "a name that the config spells out",
    advice: `Give the image that it means with --image NAME=FILE, or leave the unit out with --without ${stemOf(unit)}.`,
    word,
  };
}

function remarkOnFile({ unit, option }: Extract<Start, { kind: "file" }>): Remark {
  return {
    severity: "error",
    found: `${unit}, which starts the containers of another file`,
    expected: "docker run, podman run or a .container file",
    advice: `Check that file with ${option}, or leave the unit out with --without ${stemOf(unit)}.`,
    word: stemOf(unit),
  };
}
