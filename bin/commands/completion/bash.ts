import { quoteWord } from "../../../core/models/shell/index.js";
import type { CompletedCommand, CompletedOption, Values } from "./tree.js";

/** The completion script for bash 3.2 or newer. It needs no bash-completion package. */
export function bashScript(
  commands: readonly CompletedCommand[],
  scenarios: readonly string[],
): string {
  const children = commands.flatMap(({ path, children: below }) => {
    return below.map(({ name }) => quoteWord(`${path} ${name}`));
  });
  return `# bash completion for orrery

_orrery() {
  local cur=\${COMP_WORDS[COMP_CWORD]} prev=\${COMP_WORDS[COMP_CWORD - 1]}
  local path=orrery kind= words= flags= scenarios= i
  # --option=value is three words.
  if [[ $cur == = ]]; then cur=; elif [[ $prev == = ]]; then prev=\${COMP_WORDS[COMP_CWORD - 2]}; fi
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$path \${COMP_WORDS[i]}" in
      ${children.join(" | ")}) path="$path \${COMP_WORDS[i]}" ;;
    esac
  done
  scenarios=${quoteWord(scenarios.join(" "))}
  case "$path" in
${commands.map(commandCase).join("\n")}
  esac
  if [[ -z $kind && $cur == -* ]]; then
    kind=words words=$flags
  elif [[ -z $kind ]]; then
    kind=$argument words=$arguments
  fi
  COMPREPLY=()
  # The word as it was typed may begin with a quote, or have backslashes.
  local name=\${cur#[\\"\\']}
  name=\${name//\\\\/}
  case "$kind" in
    words) COMPREPLY=($(compgen -W "$words" -- "$cur")) ;;
    scenario) _orrery_offer < <(compgen -W "$scenarios" -- "$name"; compgen -f -X '!*.y*ml' -- "$name"; compgen -d -- "$name") ;;
    file) _orrery_offer < <(compgen -f -- "$name") ;;
  esac
}

# One offer for each line, because names may have spaces. bash quotes them.
_orrery_offer() {
  local line
  compopt -o filenames 2>/dev/null
  while IFS= read -r line; do COMPREPLY+=("$line"); done
}

complete -F _orrery orrery
`;
}

function commandCase({ path, options, children, values }: CompletedCommand): string {
  const flags = options.flatMap(({ long, short }) => (short === null ? [long] : [long, short]));
  const withValue = options.flatMap((option) => {
    return option.value === null
      ? []
      : [`        ${optionPattern(option)}) ${assign(option.value)} ;;`];
  });
  const own: Values =
    children.length > 0 ? { kind: "words", words: children.map(({ name }) => name) } : values;
  const cases = withValue.length === 0 ? [] : [`      case "$prev" in`, ...withValue, "      esac"];
  return [
    `    ${quoteWord(path)})`,
    `      local argument=${own.kind} arguments=${own.kind === "words" ? quoteWord(own.words.join(" ")) : ""}`,
    `      flags=${quoteWord(flags.join(" "))}`,
    ...cases,
    "      ;;",
  ].join("\n");
}

function optionPattern({ long, short }: CompletedOption): string {
  return short === null ? long : `${long} | ${short}`;
}

function assign(values: Values): string {
  if (values.kind !== "words") return `kind=${values.kind}`;
  return `kind=words words=${quoteWord(values.words.join(" "))}`;
}
