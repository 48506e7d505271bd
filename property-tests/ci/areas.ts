/** Which jobs of CI a change makes due. The table only decides the order, so a wrong row delays a test and never removes it. */

/** Each field has names with white space between them. */
interface Area {
  /** The beginnings of the paths of its sources and tests. A file belongs to the longest one that fits. */
  readonly paths: string;
  /** Steps of `.ci/run`. */
  readonly steps?: string;
  /** Suites of `npm run conformance`. */
  readonly suites?: string;
}

export const AREAS: Readonly<Record<string, Area>> = {
  checks: {
    paths: `check/ sim/runs/ sim/programs/statements/ sim/programs/gates/
      bin/commands/check/ bin/program/ bench/consensus/ property-tests/check property-tests/examples/ property-tests/found-bugs/`,
    steps: "found-bugs finds-bug",
    suites: "programs",
  },
  engines: {
    paths:
      "sim/programs/ bin/commands/shell/ bin/program/shell check/thread/ adapters/serve/members/",
    steps: "tests-new-node",
  },
  go: { paths: "sim/go/ sim/programs/go/ bin/commands/check/go" },
  containers: {
    paths: `check/compose/ check/butane/ sim/images/ sim/cache/ sim/programs/native/container
      sim/programs/native/unit-container sim/programs/native/restarts property-tests/docker/`,
  },
  pods: {
    paths:
      "check/manifests/ sim/manifests/ sim/programs/pods/ core/models/kubelet/ property-tests/kubelets/",
  },
  queue: {
    paths: "check/queue/ adapters/clients/postgres/ bin/commands/worker/ property-tests/live/queue",
  },
  simulator: {
    paths: `sim/ scenarios/ bin/commands/run/ bin/program/run bin/program/scenarios bin/program/plugins property-tests/arbitraries/
      property-tests/checkpoints property-tests/determinism property-tests/liveness property-tests/safety property-tests/operators
      property-tests/quiet/ property-tests/stopped-units property-tests/protocols/ adapters/daemon/`,
    steps: "quiet-time first-light logs",
  },
  commands: {
    paths: `bin/ adapters/files/ adapters/terminal/ sim/lint/ bin/program/bad- bin/program/completion bin/program/init
      bin/program/lint bin/program/output bin/program/quick-start property-tests/fuzz/`,
  },
  logs: {
    paths: `viz/ core/view/ core/text/ adapters/explain/ bin/commands/explain/ bin/commands/import/ bin/commands/replay/
      bin/commands/report/ bin/program/report property-tests/causes/ property-tests/compare property-tests/explain
      property-tests/incidents property-tests/conformance/logs/`,
    steps: "causes",
    suites: "logs log-properties",
  },
  plans: {
    paths: `sim/plan/ adapters/inventory/ core/models/kubernetes/ core/models/drain-controller/ core/operate/plan/ core/operate/capacity/
      viz/plan/ bin/commands/plan/ bin/kubectl bin/program/plan property-tests/plan property-tests/kubernetes
      property-tests/oracles/kubernetes/ property-tests/oracles/forecast/ property-tests/conformance/plan/`,
    steps: "kubernetes",
    suites: "fcos plan-laws openb kubernetes driver-drain kured longhorn",
  },
  "update service": {
    paths: `adapters/update-service/ adapters/protocols/web/ core/operate/update-server/ core/dashboard/ viz/dashboard/ deploy/
      bin/commands/update-service/ bin/program/update-service bin/program/web-interface sim/service- property-tests/failover/
      property-tests/live/update-service property-tests/conformance/nebraska/`,
    steps: "failover",
    suites: "nebraska nebraska-http nebraska-api fcos-graph fleetlock",
  },
  "driver and lab": {
    paths: `adapters/twin/ property-tests/lab/ adapters/live/ adapters/recording/ adapters/clients/ sim/twin/ core/operate/ core/rules/ guard/ viz/status/
      bin/commands/rollout/ bin/commands/status/ bin/commands/drive/ bin/commands/observe/ bin/program/way-back
      property-tests/live/ property-tests/rollouts/`,
  },
  serve: {
    paths: `adapters/serve/ adapters/protocols/ bin/commands/serve/ bin/commands/fleet/ bin/commands/discovery/ bin/program/serve
      property-tests/live/serve property-tests/live/discovery property-tests/live/etcd3`,
  },
  models: {
    paths: `core/kernel/ core/models/ core/host/ core/checks/ core/clients/ property-tests/butane property-tests/containers
      property-tests/conformance/ property-tests/differential/ property-tests/fleet-history property-tests/oracles/ property-tests/trials/`,
    steps: "systemd etcd-3.6 etcd-3.4 histories-3 histories-5 gpt raft raft-trace",
    suites: `raft-interaction raft-quorum raft-confchange etcd-incidents locksmith zincati bottlerocket cloud-config butane butane-boot
      fleet-engine fleet-agent fleet-units linearizability`,
  },
  package: {
    paths:
      "bin/build/ bin/testing/site/ bin/make bin/start bin/program/bundle package.json tsconfig typedoc.json",
    steps: "install-git api-reference start",
  },
  manual: {
    paths: "README.md docs/ samples/ .ci/manual .ci/program bin/program/samples",
    steps: "install-tarball api-reference",
  },
  internals: {
    paths: "docs/internals/ CHANGELOG.md CONTRIBUTING.md property-tests/docs",
    steps: "api-reference",
  },
  tools: {
    paths: `.ci/ bench/ bin/testing/ property-tests/ci/ property-tests/soak/ property-tests/golden/ property-tests/testing/
      property-tests/imports property-tests/arm64/ property-tests/cpython/ property-tests/zoo/`,
  },
};

export const words = (text = ""): string[] => text.match(/\S+/g) ?? [];

const LONGEST_FIRST = Object.entries(AREAS)
  .flatMap(([area, { paths }]) => words(paths).map((prefix) => ({ area, prefix })))
  .sort((a, b) => b.prefix.length - a.prefix.length);

/** A design note beside the code is text, and makes no test of that code due. */
const isNote = (path: string): boolean => /^(?!docs\/|samples\/).+\/README\.md$/.test(path);

export const areaOf = (path: string): string | undefined =>
  isNote(path) ? "internals" : LONGEST_FIRST.find(({ prefix }) => path.startsWith(prefix))?.area;
