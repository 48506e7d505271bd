import { remembered } from "../../../core/kernel/index.js";

/** The name of a column, in the forms in which it is compared. */
export interface HeaderParts {
  /** Its words in lower case, with `_` between them. */
  readonly name: string;
  /** The same without the last word. */
  readonly bare: string;
  /** The last word if it is a unit; otherwise "". */
  readonly unit: string;
  /** Its words without accents, also those within `cpuCount`. */
  readonly words: readonly string[];
}

const HEADER_MAX = 200;
const LAST_UNIT = /^(?:milli|bytes|[kmgt]i?b|cores)$/;

const wordsOf = (text: string): string[] =>
  text
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== "");

/** Splits a header. Facts of Ansible begin with its name, which doesn't count. */
export const partsOf = remembered((header: string): HeaderParts => {
  const text = header
    .slice(0, HEADER_MAX)
    .normalize("NFKC")
    .replace(/^ansible_(?!host$)/i, "");
  const exact = wordsOf(text);
  const last = exact.at(-1) ?? "";
  const spaced = text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .replace(/(?<=[KMGT]i) B\b/g, "B")
    .replace(/^(mem|memory|ram|v?cpu|gpu|core)(?=[kmgt]i?b$|count$)/i, "$1 ")
    .replace(/[KMGT]iB|(?<![a-z])[vm]CPU/g, (word) => ` ${word.toLowerCase()}`)
    .replace(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z]{2})(?=[A-Z][a-z]{2})/g, " ");
  return {
    name: exact.join("_"),
    bare: exact.slice(0, -1).join("_"),
    unit: exact.length > 1 && LAST_UNIT.test(last) ? last : "",
    words: wordsOf(spaced),
  };
}, 10_000);

/** A unit of sizes or of CPU. French counts bytes as octets. */
export const UNIT = /^(?:milli(?:cores?|cpus?)?|mcpu|mcores?|bytes|[kmgt]i?[bo]?|[кмгт]б)$/;

/** Words that don't change which amount a column has, as in `No. of cores` or `CPU request per pod`. */
const FILLER =
  /^(?:no|nr|nb|num|number|count|anzahl|of|de|in|size|installed|allocatable|resources?|req|requests?|requested|desired|deploy|reservations|each)$/;
const PER_ROW = / (?:per|pro|je|par|por) (?:instance|instanz|pod|replica|copy|host|node|server)\b/;

/** What a header says apart from units and fillers, in one word, and its unit. `CPU / pod` is `cpu`, and `Count` is `count`. */
export const amountOf = remembered((header: string): { word: string; unit: string } => {
  const words = partsOf(header.replace("/", " per "))
    .words.join(" ")
    .replace(PER_ROW, "")
    .split(" ");
  const unit = words.find((word) => UNIT.test(word)) ?? "";
  const named = words.filter((word) => word !== unit);
  const word = named.filter((each) => !FILLER.test(each)).join("") || named.join("");
  return { word: word || unit, unit };
}, 10_000);
