import type { Diagnostic, Position } from "../../../core/kernel/index.js";
import { type Path, readText, SourceDocument } from "../../../sim/scenario/index.js";
import { merge } from "./overrides.js";
import { contentOf } from "./yaml.js";

interface Source {
  readonly document: SourceDocument;
  readonly content: unknown;
}

function sourceOf(text: string, path: string): Source {
  const document = new SourceDocument(text, path);
  return { document, content: contentOf(document) };
}

/** How many keys of a path a content has. */
function depthIn(content: unknown, [key, ...rest]: Path): number {
  if (key === undefined || !Object.hasOwn(Object(content), key)) return 0;
  return 1 + depthIn(Object(content)[key], rest);
}

/** A Compose file with its overrides: their merged content, and the place where each key is written. */
export class Sources {
  /** Before interpolation; undefined if there are problems. */
  readonly content: unknown;
  readonly problems: Diagnostic[] = [];
  readonly #sources: [Source, ...Source[]];

  constructor(text: string, path: string, overrides: readonly string[]) {
    this.#sources = [sourceOf(text, path)];
    for (const override of overrides) {
      const read = readText(override, "a Compose file");
      if (read.ok) this.#sources.push(sourceOf(read.value, override));
      else this.problems.push(...read.diagnostics);
    }
    this.problems.push(...this.#sources.flatMap(({ document }) => document.problems));
    if (this.problems.length > 0) return;
    this.content = this.isMerged ? this.#merged([path, ...overrides]) : this.#sources[0].content;
  }

  get isMerged(): boolean {
    return this.#sources.length > 1;
  }

  /** Whether the merge has resolved an `include`, whose files would have their own `.env`. */
  get hasIncluded(): boolean {
    return this.isMerged && this.#sources.some(({ content }) => depthIn(content, ["include"]) > 0);
  }

  /** In the last file that has most of the path. A merge reorders lists, so their items are then not told apart. */
  position(path: Path, at: "value" | "key"): Position {
    const index = this.isMerged ? path.findIndex((key) => typeof key === "number") : -1;
    const keys = index === -1 ? path : path.slice(0, index);
    const best = this.#sources.reduce((found, source) =>
      depthIn(source.content, keys) >= depthIn(found.content, keys) ? source : found,
    );
    return best.document.position(keys, at);
  }

  #merged(paths: readonly string[]): unknown {
    const merged = merge(paths);
    if (merged.ok) {
      const { document, content } = sourceOf(merged.text, "the output of docker compose config");
      this.problems.push(...document.problems);
      return content;
    }
    const { ok: _, ...problem } = merged;
    const position = this.position([], "value");
    this.problems.push({ code: "E_PROGRAM", severity: "error", position, ...problem });
    return undefined;
  }
}
