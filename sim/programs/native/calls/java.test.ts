import { expect, test } from "vitest";
import { withFirstCompiler } from "./java.js";

test.each([
  ["/opt/jdk/bin/java", "java -jar a.jar", "", "java -XX:TieredStopAtLevel=1 -jar a.jar"],
  ["/opt/jdk/bin/java", "java -XX:TieredStopAtLevel=4 A", "", "java -XX:TieredStopAtLevel=4 A"],
  ["/opt/jdk/bin/java", "java A", "JAVA_TOOL_OPTIONS=-XX:-TieredCompilation", "java A"],
  ["/opt/jdk/bin/javac", "javac A.java", "", "javac A.java"],
])("%s as `%s` with '%s' runs as `%s`", (path, command, variable, expected) => {
  expect(withFirstCompiler(path, command.split(" "), [variable]).join(" ")).toBe(expected);
});
