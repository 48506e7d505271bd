/** Import rules. property-tests/imports.test.ts has the finer ones: the order of folders, and their index.ts. */
const only = (from, to, comment) => ({
  name: `${from}-imports-only-${to.join("-")}`,
  comment,
  severity: "error",
  from: { path: `^${from}/`, pathNot: "\\.test\\.tsx?$|/testing/" },
  to: {
    path: "^(core|sim|adapters|viz|property-tests|bench|bin)/",
    pathNot: `^(${to.join("|")})/`,
  },
});

module.exports = {
  forbidden: [
    {
      name: "no-circular",
      comment: "a file that needs itself can't be read from the top; imports of types count",
      severity: "error",
      from: {},
      to: { circular: true },
    },
    {
      name: "core-is-pure",
      severity: "error",
      from: { path: "^core/", pathNot: "\\.test\\.ts$|/testing/" },
      to: {
        dependencyTypes: ["core", "npm", "npm-dev"],
        pathNot: "node_modules/(immer|yaml|smol-toml)/",
      },
    },
    only("core", ["core"], "the core knows no world"),
    only("sim", ["core", "sim"], "a world knows the core"),
    only("viz", ["core", "viz"], "viz reads logs, never a world"),
    only("adapters", ["core", "sim", "viz", "adapters"], "adapters connect all of them to Node"),
    only("bin", ["core", "sim", "viz", "adapters", "bin"], "no product code uses a test tool"),
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    // The parser reads no TSX; property-tests/imports.test.ts does.
    exclude: { path: "\\.tsx$" },
    parser: "swc",
    tsPreCompilationDeps: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: {
      extensions: [".ts", ".tsx", ".js"],
      conditionNames: ["import", "types", "default"],
    },
  },
};
