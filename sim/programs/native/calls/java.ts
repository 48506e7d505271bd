import { basename } from "node:path";

const FIRST_COMPILER = "-XX:TieredStopAtLevel=1";
/** Options that choose a compiler. JAVA_TOOL_OPTIONS can have them too. */
const CHOOSES = /-XX:[+-]?(?:TieredStopAtLevel|TieredCompilation|UseJVMCICompiler|CompilationMode)/;

/**
 * The second compiler of a JVM doubles the CPU time of a start, and a short run gains nothing from it. The option is an argument, because a
 * JVM announces each variable that it has picked up, and start scripts read the first line of `java -version`.
 *
 * @param path - of the executable, without links
 */
export function withFirstCompiler(
  path: string,
  argv: readonly string[],
  environment: readonly string[],
): readonly string[] {
  const isJava = basename(path) === "java" && argv.length > 0;
  return isJava && ![...argv, ...environment].some((word) => CHOOSES.test(word))
    ? argv.toSpliced(1, 0, FIRST_COMPILER)
    : argv;
}
