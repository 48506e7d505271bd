/**
 * Edits of Go source. They rely on gofmt's layout, in which a declaration begins in the first column, and they keep the numbers
 * of all lines.
 */

const FUNCTION = /^func (\((?:\w+ )?\*?(\w+)(?:\[\w+\])?\) )?(\w+)(?=[([])/gm;
const REPLACEMENT = new RegExp(`^//orrery:replace\\n${FUNCTION.source}`, "gm");

const nameOf = (type: string | undefined, name = ""): string => (type ? `${type}.${name}` : name);

/** The functions that a file of the overlay replaces, such as `Open` and `Cmd.Start`. */
export function replacedBy(text: string): string[] {
  return [...text.matchAll(REPLACEMENT)].map(([, , type, name]) => nameOf(type, name));
}

/** The files that it takes the place of. */
export function removedBy(text: string): string[] {
  return text.match(/(?<=^\/\/orrery:remove ).+/gm) ?? [];
}

/** Renames each function of `wanted` to `real_NAME` or the like, and takes it out of the set. */
export function setAside(text: string, wanted: Set<string>, prefix: string): string {
  return text.replace(FUNCTION, (all, receiver: string = "", type?: string, name?: string) =>
    wanted.delete(nameOf(type, name)) ? `func ${receiver}${prefix}_${name}` : all,
  );
}

/** Applies the lines `//orrery:prefix CALL NAMES` of `overlay`: each function whose name matches begins with that call. */
export function withPrefixes(text: string, overlay: string): string {
  const rules = [...overlay.matchAll(/^\/\/orrery:prefix (\w+) (.+)/gm)];
  if (rules.length === 0) return text;
  return text.replace(
    new RegExp(`${FUNCTION.source}.*? \\{`, "gm"),
    (head, _, type?: string, name?: string) => {
      const call = rules.find(([, , names]) =>
        new RegExp(`^(?:${names})$`).test(nameOf(type, name)),
      )?.[1];
      return call === undefined ? head : `${head} ${call}();`;
    },
  );
}

/** The names that a file declares for its package. */
export function declaredIn(text: string): string[] {
  const single = text.match(/(?<=^(?:func|type|var|const) )\w+/gm) ?? [];
  const groups = text.match(/^(?:type|var|const) \(\n[\s\S]*?^\)/gm) ?? [];
  return [...single, ...groups.flatMap((group) => group.match(/(?<=^\t)\w+/gm) ?? [])];
}

/** Lets a file be built for any system. A constraint on the version of Go stays, because it sets the file's language. */
export function unconstrained(text: string): string {
  return text.replace(/^\/\/(?:go:| \+)build .*/gm, (line) => {
    const version = /^\/\/go:build [^|]*(?<!!)\b(go1\.\d+)[^|]*$/.exec(line)?.[1];
    return version === undefined ? "//" : `//go:build ${version}`;
  });
}

/** Completes the head of a function. It returns `error` if its last result can take that, and zeros for all others. */
export function refusing(head: string, error: string): string {
  const results = /^func \w+\(.*?\) \(?(.*?)\)?$/.exec(head)?.[1]?.split(", ") ?? [];
  const last = results.at(-1) ?? "";
  const canFail = /\b(?:error|Errno)$/.test(last);
  const name = /^(\w+) /.exec(last)?.[1];
  const zeros = results.map((type) => `*new(${type})`);
  if (!canFail) return `${head} { ${error}; return ${name === undefined ? zeros : ""} }`;
  if (name !== undefined) return `${head} { ${name} = ${error}; return }`;
  return `${head} { return ${[...zeros.slice(0, -1), error]} }`;
}

/** Lets each function that assembly or the runtime would provide return an error. */
export function withBodies(text: string, error: (name: string) => string): string {
  return text
    .replace(/^\/\/go:(?:noescape|linkname).*/gm, "//")
    .replace(/^func (\w+)\([^{\n]*[\w)]$/gm, (head, name: string) => refusing(head, error(name)));
}
