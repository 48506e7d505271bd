import { parse } from "es-module-lexer/minimal";

/**
 * Moves the code of one of esbuild's shared chunks into a function. V8 assumes that every top-level variable of a
 * module may be assigned again, and checks it at each use. Inside a function it sees that constants and functions never
 * change, which makes simulations about 5 % faster.
 *
 * The chunk must have no top-level `await`, and must not assign its exports after it has run.
 */
export function enclose(chunk: string): string {
  const [imports, exports] = parse(chunk);
  const end = chunk.lastIndexOf("\nexport {");
  if (exports.length === 0 || end < 0) return chunk;
  const statements: string[] = [];
  let body = "";
  let from = 0;
  for (const { d, ss, se } of imports) {
    if (d !== STATIC) continue;
    statements.push(`${chunk.slice(ss, se)};\n`);
    body += chunk.slice(from, ss);
    from = se;
  }
  body += chunk.slice(from, end);
  // As parameters, because V8 checks imports at each use too.
  const taken = statements.flatMap(namesFromChunk).join(", ");
  const given = exports.map(({ n, ln }) => ln ?? n).join(", ");
  const call = `((${taken}) => {${body}\nreturn { ${given} };\n})(${taken})`;
  return `${statements.join("")}const { ${given} } = ${call};${chunk.slice(end)}`;
}

/** The lexer's mark for an import statement, as opposed to `import()` and `import.meta`. */
const STATIC = -1;

/** The local names that a statement imports from another chunk. */
function namesFromChunk(statement: string): string[] {
  const list = /^import \{([^}]*)\} from "\.\/chunk-/.exec(statement)?.[1] ?? "";
  return list.match(/[\w$]+(?=\s*(?:,|$))/g) ?? [];
}
