import { join } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Where a command prints its JSON. The schema has the type of that very value, so it cannot describe another one. */
interface Output {
  readonly file: string;
  /** The beginnings of the calls whose first argument is printed. Each is one form of the output. */
  readonly calls: readonly (string | { readonly file: string; readonly call: string })[];
  readonly remark: string;
}

/** By the name of the schema's file. */
const OUTPUTS: Readonly<Record<string, Output>> = {
  check: {
    file: "bin/commands/check/run.ts",
    calls: ["JSON.stringify(reportJson("],
    remark:
      "Every mode has the same fields. With several scenarios, the fields about a failure describe the scenario that failed first.",
  },
  run: {
    file: "bin/commands/run/run.ts",
    calls: ["printData("],
    remark: "`report --json` prints the same fields, without `judgement` and `requests`.",
  },
  "plan-rollout": { file: "bin/commands/plan/rollout.ts", calls: ["printData("], remark: "" },
  "plan-capacity": {
    file: "bin/commands/plan/capacity-answer.ts",
    calls: ["dataText("],
    remark: "",
  },
  "plan-drain": { file: "bin/commands/plan/drain.ts", calls: ["dataText("], remark: "" },
  status: { file: "bin/commands/status/status.ts", calls: ["dataText("], remark: "" },
  explain: {
    file: "bin/commands/explain/explain.ts",
    calls: [
      { file: "bin/commands/explain/cluster.ts", call: "printProblems(" },
      "printAnswer(jsonOfHost(",
      "printAnswer(story",
      "printAnswer(chain",
    ],
    remark:
      "It prints a list of problems. If the log is cut short, the first entry says so, so an empty list always means that all is well. For a host, a unit or a record, it prints one object, which has a sentence in `cutShort` instead, and may have a `moment` as the first problem does.",
  },
};

/** How many named types within each other are described. Below that, the output has the state of models, which may change. */
const DEPTH_MAX = 3;

/** A longer union of texts is a catalogue, such as the kinds of facts, and is described as any string. */
const CHOICES_MAX = 12;

const ABSENT = ts.TypeFlags.Undefined | ts.TypeFlags.Never;

type Schema = Readonly<Record<string, unknown>>;

/** The text of each file in `schemas`, by its name. It takes seconds, because it runs the compiler. */
export function outputSchemas(): Map<string, string> {
  const { config } = ts.readConfigFile(join(ROOT, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  const files = Object.values(OUTPUTS).map(({ file }) => join(ROOT, file));
  const program = ts.createProgram(files, options);
  const checker = program.getTypeChecker();
  const entries = Object.entries(OUTPUTS).map(([name, { file, calls, remark }]) => {
    const places = calls.map((call) => (typeof call === "string" ? { file, call } : call));
    const writer = new SchemaWriter(checker);
    const forms = places.map((place) =>
      writer.schemaOf(checker.getTypeAtLocation(printedValue(program, place))),
    );
    const schema = {
      $schema: "https://json-schema.org/draft/2020-12/schema",
      $comment: "Generated from the types of the output by `npm run docs:cli`. Don't edit it.",
      title: `orrery ${name.replace("-", " ")} --json`,
      description:
        `Times are in µs, unless a field's name or description says otherwise. ${remark}`.trim(),
      ...anyOf(forms),
      $defs: writer.definitions(),
    };
    return [`${name}.schema.json`, `${printed(schema, "")}\n`] as const;
  });
  return new Map(entries);
}

function printedValue(program: ts.Program, place: { file: string; call: string }): ts.Expression {
  const { file, call } = place;
  const find = (node: ts.Node): ts.Expression | undefined =>
    ts.isCallExpression(node) && node.getText().startsWith(call)
      ? node.arguments[0]
      : node.forEachChild(find);
  const value = program.getSourceFile(join(ROOT, file))?.forEachChild(find);
  if (value === undefined) throw new Error(`${file} has no call that begins with ${call}`);
  return value;
}

/** JSON with one line for each field, so that a search for the field's name shows its type and its meaning. */
function printed(value: unknown, indent: string): string {
  const flat = JSON.stringify(value);
  if (typeof value !== "object" || value === null || !flat.includes('"properties":{')) return flat;
  const inner = `${indent}  `;
  if (Array.isArray(value))
    return `[\n${value.map((item) => inner + printed(item, inner)).join(",\n")}\n${indent}]`;
  const members = Object.entries(value).map(([key, member]) => {
    const text = key === "properties" ? fieldLines(member, inner) : printed(member, inner);
    return `${inner}${JSON.stringify(key)}: ${text}`;
  });
  return `{\n${members.join(",\n")}\n${indent}}`;
}

function fieldLines(fields: Schema, indent: string): string {
  const lines = Object.entries(fields).map(
    ([name, field]) => `${indent}  ${JSON.stringify(name)}: ${printed(field, `${indent}  `)}`,
  );
  return `{\n${lines.join(",\n")}\n${indent}}`;
}

/** The compiler orders a union by when it first met each member, which any import can change. So this sorts them. */
function anyOf(schemas: readonly Schema[]): Schema {
  const texts = [...new Set(schemas.map((schema) => JSON.stringify(schema)))].sort();
  const forms: Schema[] = texts.map((text) => JSON.parse(text));
  return forms.length === 1 ? (forms[0] as Schema) : { anyOf: forms };
}

/** The same holds for the fields of `Pick` and `Omit`, so fields are ordered as they are declared. */
function byPlace(one: ts.Symbol, other: ts.Symbol): number {
  const [first, second] = [one, other].map(({ declarations }) => declarations?.[0]);
  const fileOf = (node?: ts.Node): string => node?.getSourceFile().fileName ?? "";
  return (
    fileOf(first).localeCompare(fileOf(second), "en") || (first?.pos ?? 0) - (second?.pos ?? 0)
  );
}

/** Turns types into schemas, and gives each named type one definition. */
class SchemaWriter {
  /** In the order in which they were met, which is the nearest first. */
  private readonly named = new Map<ts.Type, { readonly name: string; readonly depth: number }>();
  private depth = 0;

  constructor(private readonly checker: ts.TypeChecker) {}

  /** The definitions of all named types that were met, and of those within them. */
  definitions(): Schema {
    const definitions: Record<string, Schema> = {};
    // A definition adds the types that it meets to this map, and the loop goes on with them.
    for (const [type, { name, depth }] of this.named) {
      this.depth = depth + 1;
      const description = this.commentOf(type.aliasSymbol ?? type.symbol);
      definitions[name] = { ...(description && { description }), ...this.objectOf(type, []) };
    }
    return definitions;
  }

  /** @param within - the types without a name that contain this one, to end a recursion */
  schemaOf(type: ts.Type, within: readonly ts.Type[] = []): Schema {
    if (within.includes(type) || type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return {};
    const present = this.checker.getNonNullableType(type);
    const members = type.isUnion() ? type.types : [type];
    const nulls = members.some(({ flags }) => flags & ts.TypeFlags.Null) ? [{ type: "null" }] : [];
    if (present.flags & ABSENT) return nulls[0] ?? { not: {} };
    const inner = [...within, type];
    if (this.isObject(present)) return anyOf([this.referenceTo(present, inner), ...nulls]);
    const parts = present.isUnion() ? present.types : [present];
    const literals = parts.filter((part) => part.isLiteral()).map(({ value }) => value);
    const others = parts.filter((part) => !part.isLiteral());
    const choices =
      literals.length > CHOICES_MAX ? { type: typeof literals[0] } : { enum: literals.sort() };
    const booleans = others.filter(({ flags }) => flags & ts.TypeFlags.BooleanLiteral);
    const forms = others.map((part) =>
      booleans.length === 1 && part === booleans[0]
        ? { const: this.checker.typeToString(part) === "true" }
        : this.formOf(part, inner),
    );
    return anyOf([...(literals.length > 0 ? [choices] : []), ...forms, ...nulls]);
  }

  /** The schema of a type that is neither a union nor a literal. */
  private formOf(type: ts.Type, within: readonly ts.Type[]): Schema {
    if (this.isObject(type)) return this.referenceTo(type, within);
    // A branded type is an intersection.
    const parts = type.isIntersection() ? type.types : [type];
    const is = (wanted: ts.TypeFlags): boolean => parts.some(({ flags }) => flags & wanted);
    if (is(ts.TypeFlags.BooleanLike)) return { type: "boolean" };
    if (is(ts.TypeFlags.NumberLike)) return { type: "number" };
    if (is(ts.TypeFlags.StringLike)) return { type: "string" };
    const item = type.getNumberIndexType();
    if (item !== undefined) return { type: "array", items: this.schemaOf(item, within) };
    const value = type.getStringIndexType();
    return value === undefined
      ? {}
      : { type: "object", additionalProperties: this.schemaOf(value, within) };
  }

  private referenceTo(type: ts.Type, within: readonly ts.Type[]): Schema {
    const wanted = this.nameOf(type);
    if (wanted === undefined) return this.objectOf(type, within);
    // JSON has none of the methods of a map or a set, whose names would also differ between compilations.
    if (/^(?:Readonly)?(?:Map|Set)$/.test(wanted)) return { type: "object" };
    if (!this.named.has(type)) {
      if (this.depth > DEPTH_MAX) return { type: "object" };
      // Two folders may each have a type of one name.
      const taken = new Set([...this.named.values()].map(({ name }) => name));
      let name = wanted;
      for (let n = 2; taken.has(name); n++) name = `${wanted}${n}`;
      this.named.set(type, { name, depth: this.depth });
    }
    return { $ref: `#/$defs/${this.named.get(type)?.name}` };
  }

  /** The variants of a union become one object, in which a field is required only if all variants have it. */
  private objectOf(type: ts.Type, within: readonly ts.Type[]): Schema {
    const variants = type.isUnion() ? type.types : [type];
    const all = variants.flatMap((variant) => variant.getProperties()).sort(byPlace);
    const properties: Record<string, Schema> = {};
    const required: string[] = [];
    for (const [name, symbols] of Map.groupBy(all, (symbol) => symbol.name)) {
      const types = symbols.map((symbol) => this.checker.getTypeOfSymbol(symbol));
      const present = types.filter(({ flags }) => !(flags & ABSENT));
      if (present.length === 0) continue;
      const members = types.flatMap((each) => (each.isUnion() ? each.types : [each]));
      const isOptional =
        symbols.length < variants.length ||
        symbols.some(({ flags }) => flags & ts.SymbolFlags.Optional) ||
        members.some(({ flags }) => flags & ABSENT);
      if (!isOptional) required.push(name);
      const comments = new Set(symbols.map((symbol) => this.commentOf(symbol)));
      const description = [...comments].join(" ").trim();
      const forms = present.map((each) => this.schemaOf(each, within));
      properties[name] = { ...(description && { description }), ...merged(forms) };
    }
    return { type: "object", properties, required };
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

  private commentOf(symbol: ts.Symbol): string {
    // The compiler takes all words after `@internal` for the text of that tag.
    const internal = symbol.getJsDocTags(this.checker).find(({ name }) => name === "internal");
    const comment = ts.displayPartsToString(symbol.getDocumentationComment(this.checker));
    const text =
      comment === "" && internal !== undefined
        ? `Internal, and may change. ${ts.displayPartsToString(internal.text)}`
        : comment;
    return text
      .replace(/\{@link ([^}\s]+)\s*\}/g, "`$1`")
      .replace(/\s+/g, " ")
      .trim();
  }
}

/** One schema for a field that several variants have. Their tags, such as each `kind`, become one list of choices. */
function merged(forms: readonly Schema[]): Schema {
  const choices = forms.flatMap((form) => (Array.isArray(form.enum) ? form.enum : []));
  const others = forms.filter((form) => form.enum === undefined);
  return anyOf([
    ...(choices.length > 0 ? [{ enum: [...new Set(choices)].sort() }] : []),
    ...others,
  ]);
}
