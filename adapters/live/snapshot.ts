/** Writes the state of a machine as JSON data. Maps and sets become objects with one key. */
export function stateToJson(state: unknown): unknown {
  const text = JSON.stringify(state, (_, value: unknown) => {
    if (value instanceof Map) return { $map: [...value] };
    return value instanceof Set ? { $set: [...value] } : value;
  });
  return JSON.parse(text);
}

/** Reads what {@link stateToJson} wrote. */
export function stateFromJson(json: unknown): unknown {
  return JSON.parse(JSON.stringify(json ?? null), (_, value: unknown) => {
    const { $map, $set } = Object(value);
    if (Array.isArray($map)) return new Map($map);
    return Array.isArray($set) ? new Set($set) : value;
  });
}
