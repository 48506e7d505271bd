/** A field: its number, its type, and `repeated` if it is a list. */
export type FieldSpec = readonly [number, string, "repeated"?];

/** A message type in protobufjs's JSON form. */
export interface MessageJson {
  readonly fields: Record<string, { id: number; type: string; rule?: "repeated" }>;
  readonly oneofs?: Record<string, { oneof: string[] }>;
}

/** An enumeration in protobufjs's JSON form. */
export interface EnumJson {
  readonly values: Record<string, number>;
}

/** Converts the fields of a message to protobufjs's JSON form. */
export function message(
  fields: Readonly<Record<string, FieldSpec>>,
  oneofs?: Readonly<Record<string, readonly string[]>>,
): MessageJson {
  return {
    fields: Object.fromEntries(
      Object.entries(fields).map(([name, [id, type, rule]]) => [
        name,
        { id, type, ...(rule === undefined ? {} : { rule }) },
      ]),
    ),
    ...(oneofs === undefined
      ? {}
      : {
          oneofs: Object.fromEntries(
            Object.entries(oneofs).map(([name, oneof]) => [name, { oneof: [...oneof] }]),
          ),
        }),
  };
}

/**
 * An enumeration with the given names, numbered from 0. An enumeration nested in a message is named as in Go,
 * `Message_Enum`, because etcd's error messages use that name.
 */
export function enumeration(...names: readonly string[]): EnumJson {
  return { values: Object.fromEntries(names.map((name, number) => [name, number])) };
}

/** The first field of every response of etcd. */
export const header: FieldSpec = [1, "etcdserverpb.ResponseHeader"];
