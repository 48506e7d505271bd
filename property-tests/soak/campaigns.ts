import { existsSync } from "node:fs";
import { join } from "node:path";
import { whyNoArm64 } from "../arm64/needs.js";
import { whyNoCpythonTests } from "../cpython/python.js";
import { hasProgram, whyNoLab, whyNoVm } from "../lab/index.js";
import { whyNoLoopDisks } from "../live/needs.js";
import { whyNoKubernetes } from "../oracles/kubernetes/lab.js";

/** A search that is too long for CI, or worth repeating with other seeds. */
export interface Campaign {
  /** A command for `sh`, in the root of a built checkout. `$SEED` is its first seed. */
  readonly command: string;
  /** Why it cannot run on this machine; null if it can. */
  readonly whyNot?: () => string | null;
}

const tests = (paths: string) =>
  `ORRERY_TESTS=full ORRERY_TEST_SEED=$SEED npm test --silent -- ${paths}`;
const check = (words: string) => `node dist/bin/orrery.js check ${words} --first-seed $SEED`;
const oracle = (words: string) =>
  `ORRERY_WITNESS_REQUIRED=1 npm run --silent oracle -- ${words} --seed $SEED`;

const live = (paths: string) => `ORRERY_TESTS=full npm run --silent test:live -- ${paths}`;
const isolated = (command: string, flags = "-n") =>
  `unshare ${flags} sh -c 'ip link set lo up && ${command}'`;

/** No registry has these programs, so a maintainer builds them. docs/internals/conformance.md has their versions. */
const NEBRASKA_PROGRAMS = {
  ORRERY_NEBRASKA: "nebraska",
  ORRERY_NEBRASKA_PROVIDER: "terraform-provider-nebraska",
  ORRERY_DOWNLOAD_SYSEXT: "download_sysext",
};
const nebraskaPaths = Object.entries(NEBRASKA_PROGRAMS)
  .map(([variable, program]) => `${variable}="$(command -v ${program})"`)
  .join(" ");

const GO_OMAHA = "../go-omaha";

function needs(...programs: readonly string[]): () => string | null {
  return () => {
    const missing = programs.find((program) => !hasProgram(program));
    return missing === undefined ? null : `${missing} is not installed`;
  };
}

const whyNoNamespaces = (): string | null =>
  process.getuid?.() === 0 ? null : "namespaces need root";

const whyNoKubelets = (): string | null =>
  whyNoNamespaces() ?? needs("micromamba", "apt-get", "etcd", "ip", "openssl")();

/** No code of an operator is in this tree, so ORRERY_CNPG names a folder with these. samples/cloudnative-pg/db.yaml says how to get them. */
const CNPG_FILES = ["operator.yaml", "operator.tar", "postgres.tar"];

function whyNoCnpg(): string | null {
  const folder = process.env.ORRERY_CNPG;
  if (!folder) return `ORRERY_CNPG names no folder with ${CNPG_FILES.join(", ")}`;
  const missing = CNPG_FILES.find((name) => !existsSync(join(folder, name)));
  return missing === undefined ? whyNoKubernetes() : `${folder} has no ${missing}`;
}

/** The live files in `property-tests` of which CI runs only a sample. */
const SAMPLED_LIVE =
  "docker/drills oracles/ live/etcd-addresses live/queue live/rollout-faults live/rollout-web live/update-service-nodes";

/** What `npm run soak` runs, by name. Each takes up to a few minutes, except `tests`, `live`, `manual`, `found-bugs`, `servers`, `consensus`, `lab`, `vm`, `arm64` and `kubelets`. */
export const CAMPAIGNS: Readonly<Record<string, Campaign>> = {
  // CI has only a sample of the random cases.
  tests: { command: "ORRERY_TESTS=full npm test --silent" },
  live: {
    command: live(
      `bin/ check/ sim/programs/go sim/programs/native sim/programs/pods ${SAMPLED_LIVE}`,
    ),
    whyNot: whyNoNamespaces,
  },
  models: { command: tests("property-tests/models/all property-tests/fleet-history") },
  clusters: { command: tests("property-tests/safety property-tests/liveness cluster/agreement") },
  determinism: { command: tests("property-tests/determinism") },
  properties: { command: tests("core/ adapters/ viz/ sim/faults sim/scenario/ plan.test") },
  "power-loss": {
    command: `ORRERY_RUNS=1000 ORRERY_TEST_SEED=$SEED ${live("power-loss")}`,
    whyNot: whyNoLoopDisks,
  },
  cpython: { command: "npm run --silent cpython -- --seed $SEED", whyNot: whyNoCpythonTests },
  scenarios: { command: check("--for 2m") },
  "first-light": { command: check("first-light --seeds 50") },
  histories: { command: check("etcd-histories --seeds 100") },
  "histories-5": { command: check("etcd-histories-5 --seeds 50") },
  "driver-killed": { command: check("update/driver-killed --seeds 1000") },
  "two-drivers": { command: check("update/driver-killed --variant two-drivers --seeds 1000") },
  "round-trip": { command: `ORRERY_RUNS=1000 ${tests("sim/twin/scenario-from")}` },
  "service-promises": { command: `ORRERY_RUNS=1000 ${tests("update-server/promises")}` },
  "service-killed": { command: `ORRERY_RUNS=100 ${tests("update-service-crash")}` },
  benchmark: { command: "node --import tsx bench/main.ts simulation queue log raft watch" },
  fuzz: { command: "npm run --silent fuzz -- --inputs 10000 --seed $SEED" },
  "etcd-3.4": { command: oracle("etcd --ops 2000"), whyNot: needs("etcd") },
  "etcd-3.6": { command: oracle("etcd --ops 2000 --version 3.6"), whyNot: needs("go") },
  "real-etcd": {
    command: check(
      "--program scenarios/programs/go/etcd --no-etcd --properties scenarios/programs/go/etcd/properties.mjs --seeds 20",
    ),
    whyNot: needs("go"),
  },
  "found-bugs": { command: "npm run --silent found-bugs -- npm go", whyNot: needs("go") },
  servers: { command: "npm run --silent found-bugs -- servers", whyNot: needs("go", "micromamba") },
  consensus: { command: "CLEAN=100 npm run --silent bench -- consensus correct" },
  raft: { command: oracle("raft --scripts 300"), whyNot: needs("go") },
  "raft-trace": { command: oracle("raft-trace --scripts 300"), whyNot: needs("go") },
  gpt: { command: oracle("gpt --edits 1000"), whyNot: needs("cgpt", "sgdisk") },
  kubernetes: {
    command: oracle("kubernetes --clusters 300 --rollouts 30"),
    whyNot: whyNoKubernetes,
  },
  "cloudnative-pg": {
    command: [
      `operator=$(awk '$1 == "image:" && $2 { print $2 }' "$ORRERY_CNPG/operator.yaml") &&`,
      'node dist/bin/orrery.js run --api --manifests "$ORRERY_CNPG/operator.yaml"',
      '--image "$operator=$ORRERY_CNPG/operator.tar" --image "postgres:15=$ORRERY_CNPG/postgres.tar"',
      "--manifests samples/cloudnative-pg/db.yaml --client samples/cloudnative-pg/client.mjs",
      "--service db-rw --ports 5432 --seed $SEED",
    ].join(" "),
    whyNot: whyNoCnpg,
  },
  systemd: { command: oracle("systemd --sets 39 --files 200 --calendars 5000"), whyNot: whyNoLab },
  manual: {
    command: "ORRERY_ALL_EXAMPLES=1 .ci/run conda build install-tarball",
    whyNot: () => (process.getuid?.() === 0 ? needs("go", "micromamba")() : "namespaces need root"),
  },
  pages: { command: `ORRERY_ALL_EXAMPLES=1 ${live("incident-pages")}`, whyNot: needs("chromium") },
  fleet: { command: live("live/fleet-"), whyNot: needs("go", "etcd") },
  drive: { command: live("live/drive live/partial-partition"), whyNot: whyNoLab },
  lab: {
    command: `ORRERY_ROLLOUT_ALL=1 ${live("live/rollout live/status-etcd")}`,
    whyNot: () => whyNoLab() ?? needs("ostree")(),
  },
  // The first image needs downloads, so it is built outside. The namespace of processes ends QEMU if the tests are interrupted.
  vm: {
    command: `npm run --silent lab -- image 1 --vm && ORRERY_VM=1 ${isolated(live("live/vm.live --reporter verbose"), "-n --pid --mount-proc --kill-child")}`,
    whyNot: whyNoVm,
  },
  arm64: { command: "npm run --silent arm64", whyNot: whyNoArm64 },
  kubelets: {
    command: "property-tests/kubelets/lab/run.sh node --import tsx property-tests/kubelets/main.ts",
    whyNot: whyNoKubelets,
  },
  "kubelet-rules": {
    command:
      "property-tests/kubelets/lab/run.sh node --import tsx property-tests/kubelets/rules/main.ts --seed $SEED",
    whyNot: whyNoKubelets,
  },
  docker: {
    command:
      "node --import tsx property-tests/docker/main.ts && node --import tsx property-tests/docker/up.ts",
    whyNot: () => whyNoNamespaces() ?? needs("micromamba", "apt-get", "cc", "ip")(),
  },
  "docker-image": {
    command: "node --import tsx property-tests/docker/image.ts",
    whyNot: () => whyNoNamespaces() ?? needs("micromamba", "apt-get", "ip", "patroni")(),
  },
  "go-omaha": {
    command: `ORRERY_GO_OMAHA=${GO_OMAHA} ${live("serve-omaha")}`,
    whyNot: () => (existsSync(GO_OMAHA) ? needs("go")() : `${GO_OMAHA} is no checkout of go-omaha`),
  },
  // Nebraska listens on all addresses.
  "moving-in": {
    command: `${nebraskaPaths} ${isolated(live("moving-in"))}`,
    whyNot: needs(...Object.values(NEBRASKA_PROGRAMS), "terraform", "unshare"),
  },
};
