import { join } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { markdownTable } from "../../core/text/words/index.js";
import { generatedFrom, page, plain } from "./markdown.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Where a command prints its JSON. The page has the type of that very value, so it cannot describe another one. */
interface Output {
  readonly title: string;
  readonly file: string;
  /** The beginning of the call whose first argument is printed. */
  readonly call: string;
  readonly remark: string;
  /** How many named types within each other get their tables. */
  readonly depth: number;
  /** A field whose types get tables one level deeper. */
  readonly deeperField?: string;
}

const OUTPUTS: readonly Output[] = [
  {
    title: "check",
    file: "bin/commands/check/run.ts",
    call: "JSON.stringify(reportJson(",
    remark:
      "Every mode has the same fields. With several scenarios, the fields about a failure describe the scenario that failed first.",
    depth: 2,
    deeperField: "tested",
  },
  {
    title: "run",
    file: "bin/commands/run/run.ts",
    call: "printData(",
    remark: "`report --json` prints the same fields, without `judgement` and `requests`.",
    depth: 1,
  },
  {
    title: "plan rollout",
    file: "bin/commands/plan/rollout.ts",
    call: "printData(",
    remark: "",
    depth: 2,
  },
  {
    title: "plan capacity",
    file: "bin/commands/plan/capacity-answer.ts",
    call: "dataText(",
    remark: "",
    depth: 1,
  },
  {
    title: "plan drain",
    file: "bin/commands/plan/drain.ts",
    call: "dataText(",
    remark: "",
    depth: 1,
  },
  {
    title: "status",
    file: "bin/commands/status/status.ts",
    call: "dataText(",
    remark: "",
    depth: 2,
  },
  {
    title: "explain",
    file: "bin/commands/explain/cluster.ts",
    call: "printProblems(",
    remark:
      "It prints a list of problems with these fields. If the log is cut short, the first entry says so, so an empty list always means that all is well. The next three forms are one object each, which has a sentence in `cutShort` instead.",
    depth: 1,
  },
  ...(
    [
      ["a host", "jsonOfHost("],
      ["a unit", "story"],
      ["a record", "chain"],
    ] as const
  ).map(([subject, value]) => ({
    title: `explain of ${subject}`,
    file: "bin/commands/explain/explain.ts",
    call: `printAnswer(${value}`,
    remark: "",
    depth: 1,
  })),
];

/** A field's own fields get rows in its table, such as `moves.runs`, if their type has no name. */
const NESTING_MAX = 2;

/** A longer union of texts is shown as `string`. */
const CHOICES_MAX = 12;

const HEAD = `These are the fields that \`--json\` prints. A field with \`?\` may be absent, and \`a[].b\` is the field \`b\` of each item of the list \`a\`.
Times are in µs, unless a field's name or description says otherwise. An \`object\` without a link or rows of its own lies deeper than this page goes.`;

/** The fields of `--json` in Markdown, from the types and their doc comments. It takes seconds, because it runs the compiler. */
export function jsonReference(): string {
  const { config } = ts.readConfigFile(join(ROOT, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  const program = ts.createProgram(
    OUTPUTS.map(({ file }) => join(ROOT, file)),
    options,
  );
  const checker = program.getTypeChecker();
  const tables = new TypeTables(checker);
  const roots = OUTPUTS.map((output) => {
    const type = checker.getTypeAtLocation(printedValue(program, output));
    return { ...output, type: tables.itemOf(type) ?? type };
  });
  // All names are known before the first table, so that a table also links to the types of later commands.
  const sections = roots.map((root) => {
    const { type, depth, title, deeperField = "" } = root;
    const field = type.getProperty(deeperField);
    const first = field === undefined ? [] : [checker.getTypeOfSymbol(field)];
    const below = [
      ...tables.claim(first, depth + 1, title),
      ...tables.claim(tables.objectsWithin([type]), depth, title),
    ];
    return { ...root, below };
  });
  return page([
    generatedFrom("the types of the output and their doc comments"),
    "# JSON output",
    HEAD,
    ...sections.flatMap(({ title, remark, type, below }) => [
      `## ${title}`,
      ...(remark === "" ? [] : [remark]),
      tables.tableOf(type),
      ...below.flatMap((each) => tables.sectionOf(each)),
    ]),
  ]);
}

function printedValue(program: ts.Program, { file, call }: Output): ts.Expression {
  const find = (node: ts.Node): ts.Expression | undefined =>
    ts.isCallExpression(node) && node.getText().startsWith(call)
      ? node.arguments[0]
      : node.forEachChild(find);
  const value = program.getSourceFile(join(ROOT, file))?.forEachChild(find);
  if (value === undefined) throw new Error(`${file} has no call that begins with ${call}`);
  return value;
}

/** A row of a table. In a union, it stands for the fields of that name in all variants. */
interface Field {
  readonly path: string;
  readonly isOptional: boolean;
  readonly types: readonly ts.Type[];
  readonly comment: string;
}

const unique = <T>(items: readonly T[]): T[] => [...new Set(items)];

/** The compiler orders the fields of `Pick` and `Omit` by when it first met their names, which any import can change. */
function byPlace(one: ts.Symbol, other: ts.Symbol): number {
  const [first, second] = [one, other].map(({ declarations }) => declarations?.[0]);
  const fileOf = (node?: ts.Node): string => node?.getSourceFile().fileName ?? "";
  return (
    fileOf(first).localeCompare(fileOf(second), "en") || (first?.pos ?? 0) - (second?.pos ?? 0)
  );
}

const ABSENT = ts.TypeFlags.Undefined | ts.TypeFlags.Never;

/** Gives each named type one table. */
class TypeTables {
  private readonly headings = new Map<ts.Type, string>();

  constructor(private readonly checker: ts.TypeChecker) {}

  /** The objects in the fields of these types. */
  objectsWithin(types: readonly ts.Type[]): ts.Type[] {
    return types
      .flatMap((type) => this.fieldsOf([type]))
      .flatMap((field) => field.types.flatMap((type) => this.objectsIn(type)));
  }

  /** Returns the named types among and within `types` that had no table yet, the nearest first. */
  claim(types: readonly ts.Type[], depth: number, command: string): ts.Type[] {
    const claimed: ts.Type[] = [];
    let within = types;
    for (let i = 0; i < depth; i++) {
      const level = unique(within).filter((type) => this.nameOf(type) && !this.headings.has(type));
      for (const type of level) this.headings.set(type, this.freeHeading(type, command));
      claimed.push(...level);
      within = this.objectsWithin(level);
    }
    return claimed;
  }

  sectionOf(type: ts.Type): string[] {
    const comment = this.commentOf(type.aliasSymbol ?? type.symbol);
    return [`### ${this.headings.get(type)}`, ...(comment ? [comment] : []), this.tableOf(type)];
  }

  tableOf(type: ts.Type): string {
    const rows = this.fieldsOf([type]).map(({ path, isOptional, types, comment }) => [
      `\`${path}${isOptional ? "?" : ""}\``,
      this.textOf(types),
      comment,
    ]);
    if (rows.length === 0) throw new Error(`${this.checker.typeToString(type)} has no fields`);
    return markdownTable(["field", "type", "content"], rows);
  }

  /** The type of a list's items. */
  itemOf(type: ts.Type): ts.Type | undefined {
    return this.checker.isArrayType(type) ? type.getNumberIndexType() : undefined;
  }

  /** Two folders may each have a type of one name. */
  private freeHeading(type: ts.Type, command: string): string {
    const name = this.nameOf(type) ?? "";
    const taken = [...this.headings.values()];
    const heading = [name, `${name} of ${command}`].find((each) => !taken.includes(each));
    if (heading === undefined) throw new Error(`${command} prints several types named ${name}`);
    return heading;
  }

  private nameOf(type: ts.Type): string | undefined {
    // Pick and Omit are no names of a concept.
    if (type.aliasTypeArguments !== undefined) return undefined;
    const name = (type.aliasSymbol ?? type.getSymbol())?.name;
    return name?.startsWith("__") ? undefined : name;
  }

  private isObject(type: ts.Type): boolean {
    if (type.isUnionOrIntersection()) return type.types.every((part) => this.isObject(part));
    const isList = this.checker.isArrayType(type) || this.checker.isTupleType(type);
    return (type.flags & ts.TypeFlags.Object) !== 0 && !isList && !type.getStringIndexType();
  }

  /** The members of a union. A named union of objects stays whole, because it has a table. */
  private variantsOf(type: ts.Type): readonly ts.Type[] {
    if (!type.isUnion()) return type.flags & ABSENT ? [] : [type];
    const present = this.checker.getNonNullableType(type);
    const isWhole = this.isObject(present) && this.nameOf(present) !== undefined;
    const nulls = type.types.filter(({ flags }) => flags & ts.TypeFlags.Null);
    return isWhole ? [present, ...nulls] : type.types.filter(({ flags }) => !(flags & ABSENT));
  }

  /** The objects that a value is or holds, as a list or by keys. */
  private objectsIn(type: ts.Type, seen: readonly ts.Type[] = []): ts.Type[] {
    if (seen.includes(type)) return [];
    return this.variantsOf(type).flatMap((variant) => {
      if (this.isObject(variant)) return [variant];
      const item = this.itemOf(variant) ?? variant.getStringIndexType();
      return item === undefined ? [] : this.objectsIn(item, [...seen, type]);
    });
  }

  private fieldsOf(objects: readonly ts.Type[], prefix = "", nesting = 0): Field[] {
    const variants = objects.flatMap((type) => (type.isUnion() ? type.types : [type]));
    const all = variants.flatMap((variant) => variant.getProperties()).sort(byPlace);
    return unique(all.map(({ name }) => name)).flatMap((name) => {
      const symbols = all.filter((symbol) => symbol.name === name);
      const types = symbols.map((symbol) => this.checker.getTypeOfSymbol(symbol));
      const present = types.flatMap((type) => this.variantsOf(type));
      if (present.length === 0) return [];
      const isOptional =
        symbols.length < variants.length ||
        symbols.some(({ flags }) => flags & ts.SymbolFlags.Optional) ||
        types.some((type) => type.isUnion() && type.types.some(({ flags }) => flags & ABSENT));
      const comments = unique(symbols.map((symbol) => this.commentOf(symbol)));
      const field = { path: prefix + name, isOptional, types, comment: comments.join(" ").trim() };
      const unnamed = types.flatMap((type) => this.objectsIn(type)).filter((t) => !this.nameOf(t));
      if (nesting === NESTING_MAX) return [field];
      let step = ".";
      if (present.some((type) => this.itemOf(type))) step = "[].";
      else if (
        present.some((type) => type.getStringIndexType() && type.flags & ts.TypeFlags.Object)
      )
        step = ".*.";
      return [field, ...this.fieldsOf(unique(unnamed), field.path + step, nesting + 1)];
    });
  }

  private textOf(types: readonly ts.Type[], nesting = 0): string {
    const variants = unique(types.flatMap((type) => this.variantsOf(type)));
    const isLong = variants.filter((type) => type.isStringLiteral()).length > CHOICES_MAX;
    const words = unique(
      variants.map((type) =>
        isLong && type.isStringLiteral() ? "string" : this.wordOf(type, nesting),
      ),
    );
    const isBoolean = words.includes("`true`") && words.includes("`false`");
    const shown = words.map((word) =>
      isBoolean && /^`(true|false)`$/.test(word) ? "boolean" : word,
    );
    // The compiler orders a union by when it first met each member, which any import can change.
    const sorted = unique(shown.filter((word) => word !== "null")).sort();
    return [...sorted, ...(words.includes("null") ? ["null"] : [])]
      .join(", ")
      .replace(/, ([^,]*)$/, " or $1");
  }

  private wordOf(type: ts.Type, nesting: number): string {
    const heading = this.headings.get(type);
    if (heading !== undefined)
      return `[${heading}](#${heading.toLowerCase().replaceAll(" ", "-")})`;
    if (this.isObject(type)) return "object";
    if (type.flags & ts.TypeFlags.Literal) return `\`${this.checker.typeToString(type)}\``;
    if (type.flags & ts.TypeFlags.Null) return "null";
    // A branded type is an intersection.
    const parts = type.isIntersection() ? type.types : [type];
    if (parts.some(({ flags }) => flags & ts.TypeFlags.NumberLike)) return "number";
    if (parts.some(({ flags }) => flags & ts.TypeFlags.StringLike)) return "string";
    const item = type.getNumberIndexType() ?? type.getStringIndexType();
    if (item === undefined || nesting > NESTING_MAX) return "any value";
    const items = this.textOf([item], nesting + 1);
    const kind = type.getNumberIndexType() ? "list" : "map";
    return items === ""
      ? `empty ${kind}`
      : `${kind} of ${items.includes(" or ") ? `(${items})` : items}`;
  }

  private commentOf(symbol: ts.Symbol): string {
    // The compiler takes all words after `@internal` for the text of that tag.
    const internal = symbol.getJsDocTags(this.checker).find(({ name }) => name === "internal");
    const comment = ts.displayPartsToString(symbol.getDocumentationComment(this.checker));
    const text =
      comment === "" && internal !== undefined
        ? `Internal, and may change. ${ts.displayPartsToString(internal.text)}`.trim()
        : comment;
    return plain(text.replace(/\{@link ([^}\s]+)\s*\}/g, "`$1`"));
  }
}
