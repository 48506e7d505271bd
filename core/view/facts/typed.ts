import { type Fields, fieldsOf } from "../fields.js";
import { type FieldReader, SHAPES } from "./shapes.js";
import type { LoggedKind } from "./table.js";

type Shapes = typeof SHAPES;

type Read<Of> = {
  readonly [Field in keyof Of]: Of[Field] extends (data: Fields, field: string) => infer Value
    ? Value
    : never;
};

/** The fields that readers use of a kind of fact. Each is there and has its type, whatever the log has. */
export type FactFields<Kind extends LoggedKind> = Kind extends keyof Shapes
  ? Read<Shapes[Kind]>
  : object;

/** Flags, and the fields that are read as optional. */
type Optional<Of> = {
  [Field in keyof Of]: "isOptional" extends keyof Of[Field]
    ? Field
    : Read<Of>[Field] extends string | number | object
      ? never
      : Field;
}[keyof Of];

type Written<Of, Added> = Omit<Read<Of>, Optional<Of> | (Added & string)> & {
  readonly [Field in Optional<Of>]?: Read<Of>[Field] | undefined;
};

/** The data that a writer gives a kind of fact: the fields that readers use, less those that are `Added` later, and any others. */
export type FactData<Kind extends LoggedKind, Added extends string = never> = Fields &
  (Kind extends keyof Shapes ? Written<Shapes[Kind], Added> : unknown);

/** A kind with its fields. A comparison of `kind` narrows `fields`. */
export type TypedFact<Kind extends LoggedKind = LoggedKind, Rest = unknown> = {
  [Each in LoggedKind]: Rest & { readonly kind: Each; readonly fields: FactFields<Each> };
}[Kind];

const READERS = new Map(
  Object.entries<Readonly<Record<string, FieldReader>>>(SHAPES).map(([kind, shape]) => [
    kind,
    Object.entries(shape),
  ]),
);

/** Reads the data of a fact. Logs are input, so a field that is missing or has another type is empty. */
export function factFields<Kind extends LoggedKind>(kind: Kind, data: unknown): FactFields<Kind>;
export function factFields(kind: string, data: unknown): object;
export function factFields(kind: string, data: unknown): object {
  const logged = fieldsOf(data);
  const fields: Record<string, unknown> = {};
  for (const [name, read] of READERS.get(kind) ?? []) fields[name] = read(logged, name);
  return fields;
}

/** Reads a record whose kind is not known yet. */
export function typedFact({
  kind,
  data,
}: {
  readonly kind: string;
  readonly data: unknown;
}): TypedFact {
  // The fields are read by the row of this very kind.
  return { kind, fields: factFields(kind, data) } as TypedFact;
}
