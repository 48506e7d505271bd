/** The names in braces. */
type Slots<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Slots<Rest>
  : never;

/** A sentence that logs store without its parts. One template writes and reads it, so the two cannot drift apart. */
export interface Wording<Slot extends string> {
  readonly write: (values: Readonly<Record<Slot, string | number>>) => string;
  /** Null for any other text. A value ends where the words after it first occur. */
  readonly read: (text: string) => Readonly<Record<Slot, string>> | null;
}

/** Makes a wording from a template such as `{count} copies of {unit}`. Stored logs depend on it, so it must not change. */
export function wording<const Template extends string>(
  template: Template,
): Wording<Slots<Template>>;
export function wording(template: string): Wording<string> {
  const [head = "", ...rest] = template.split("{");
  const slots = rest.map((part) => {
    const [name = "", after = ""] = part.split("}");
    return { name, after };
  });
  const tail = slots.at(-1)?.after ?? "";
  return {
    write: (values) => head + slots.map(({ name, after }) => `${values[name]}${after}`).join(""),
    read(text) {
      if (!text.startsWith(head) || !text.endsWith(tail)) return null;
      const values: Record<string, string> = {};
      let at = head.length;
      for (const [i, { name, after }] of slots.entries()) {
        const end = i === slots.length - 1 ? text.length - tail.length : text.indexOf(after, at);
        if (end < at) return null;
        values[name] = text.slice(at, end);
        at = end + after.length;
      }
      return at === text.length ? values : null;
    },
  };
}
