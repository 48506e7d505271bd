import { quoteWord } from "../../../core/models/shell/index.js";
import type { CompletedCommand, CompletedOption, Values } from "./tree.js";

/** The completion script for zsh: to be sourced, or to be put in a folder of `fpath` as `_orrery`. */
export function zshScript(
  commands: readonly CompletedCommand[],
  scenarios: readonly string[],
): string {
  return `#compdef orrery
# zsh completion for orrery

_orrery_scenarios() {
  local -a scenarios=(${scenarios.map(quoteWord).join(" ")})
  _alternative "scenarios:scenario:compadd -a scenarios" "files:scenario file:_files -g '*.y(a|)ml'"
}

${commands.map(functionOf).join("\n\n")}

if [ "$funcstack[1] " = "_orrery " ]; then
  _orrery "$@"
else
  compdef _orrery orrery
fi
`;
}

const nameOf = (path: string): string => `_${path.replace(/[^a-z]/g, "_")}`;

function functionOf({ path, options, children, values }: CompletedCommand): string {
  const specs = options.map((option) => `    ${optionSpec(option)}`);
  const body =
    children.length === 0
      ? [
          "  _arguments -s -S \\",
          ...specs.map((spec) => `${spec} \\`),
          `    ${quoteWord(`*:argument:${action(values)}`)}`,
        ]
      : [
          "  local context state line",
          "  typeset -A opt_args",
          "  _arguments -C -s \\",
          ...specs.map((spec) => `${spec} \\`),
          `    '1:command:->command' '*::argument:->argument'`,
          `  case $state in`,
          `    command)`,
          `      local -a commands=(`,
          ...children.map((child) => `        ${quoteWord(`${child.name}:${child.description}`)}`),
          "      )",
          "      _describe command commands ;;",
          "    argument)",
          "      case $words[1] in",
          ...children
            .filter(({ name }) => name !== "help")
            .map(({ name }) => `        ${name}) ${nameOf(`${path} ${name}`)} ;;`),
          "      esac ;;",
          "  esac",
        ];
  return [`${nameOf(path)}() {`, ...body, "}"].join("\n");
}

/** Such as `'(-s --seed)'{-s,--seed}'[random seed]:value: '`. */
function optionSpec({ long, short, description, value, repeats }: CompletedOption): string {
  const text = description.replace(/[[\]\\:]/g, "\\$&");
  const tail = `[${text}]${value === null ? "" : `:value:${action(value)}`}`;
  const many = repeats ? "*" : "";
  if (short === null) return quoteWord(`${many}${long}${tail}`);
  return `${quoteWord(repeats ? many : `(${short} ${long})`)}{${short},${long}}${quoteWord(tail)}`;
}

function action(values: Values): string {
  switch (values.kind) {
    case "words":
      return `(${values.words.join(" ")})`;
    case "scenario":
      return "_orrery_scenarios";
    case "file":
      return "_files";
    case "none":
      return " ";
  }
}
