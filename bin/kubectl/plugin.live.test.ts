import { execFile } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { whyNot } from "../../property-tests/live/needs.js";
import { prepare } from "../../property-tests/oracles/kubernetes/clusters.js";
import { KubernetesLab } from "../../property-tests/oracles/kubernetes/lab.js";
import { atRest } from "../../property-tests/oracles/kubernetes/rest.js";
import { objectsOf, type Workload } from "../../property-tests/oracles/kubernetes/workloads.js";
import { PROGRAM, ROOT, scratch } from "../testing/program.js";

const PLAIN = { kind: "Deployment", cpu: "250m", rule: "one on a node", security: "baseline" };
const WORKLOADS = [
  { ...PLAIN, replicas: 2, budget: { maxUnavailable: 1 } },
  { ...PLAIN, replicas: 1, budget: { minAvailable: 1 } },
] as Workload[];

/** The first command in a page of the manual that begins so. */
function documented(page: string, start: string): string {
  const text = readFileSync(join(ROOT, "docs", page), "utf8").replaceAll("\\\n", "");
  return text.split("\n").find((line) => line.startsWith(start)) ?? "false";
}

describe.skipIf(whyNot("kubernetes") !== null)("kubectl orrery", { timeout: 180_000 }, () => {
  const { at, folder } = scratch();
  let lab: KubernetesLab;
  let viewer: string;

  function shell(line: string, config = lab.env.KUBECONFIG) {
    const PATH = [folder, dirname(process.execPath), lab.env.PATH].join(delimiter);
    const options = { cwd: folder, env: { ...lab.env, PATH, KUBECONFIG: config } };
    return new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
      execFile("sh", ["-c", line], options, (error, out, err) =>
        resolve({ code: error?.code ?? 0, out, err }),
      );
    });
  }

  const succeed = async (line: string) => expect(await shell(line)).toMatchObject({ code: 0 });

  beforeAll(async () => {
    lab = await KubernetesLab.start({ hasPriorityClasses: true, hasRoles: true });
    await prepare(lab);
    lab.startOwners();
    const cluster = { cpus: ["2", "2", "2"], zones: 2, hasDaemon: true, workloads: WORKLOADS };
    const objects = objectsOf(cluster as Parameters<typeof objectsOf>[0], "k");
    for (const object of objects) await lab.api.create(object);
    await atRest(lab, objects);
    for (const name of ["orrery", "kubectl-orrery"])
      symlinkSync(join(dirname(PROGRAM[1]), `${name}.js`), at(name));
    await succeed(documented("reference/inventories.md", "kubectl create clusterrole orrery-plan"));
    for (const role of ["view", "orrery-plan"])
      await succeed(
        `kubectl create clusterrolebinding ${role} --clusterrole=${role} --user=viewer`,
      );
    const config = JSON.parse(readFileSync(lab.env.KUBECONFIG, "utf8"));
    config.users[0].user.as = "viewer";
    viewer = `${lab.env.KUBECONFIG}-viewer`;
    writeFileSync(viewer, JSON.stringify(config));
    const mayList = async () => (await shell("kubectl get pods -A", viewer)).code === 0;
    await lab.until("the role view", mayList, 200);
  }, 300_000);

  afterAll(() => lab?.stop());

  test("answers a user with the documented role as a dump does", async () => {
    expect((await shell("kubectl cordon k-n1", viewer)).err).toContain("forbidden");
    await succeed(documented("guides/kubernetes.md", "kubectl get no,"));
    const dumped = await shell("orrery plan drain cluster.json --json");
    const asked = await shell("kubectl orrery drain -o json", viewer);
    const { drains, unchecked, workloads } = JSON.parse(
      asked.out.replace(/,\s*"--context=lab"/, ""),
    );
    expect(drains.map(({ verdict }: { verdict: string }) => verdict).sort()).toEqual([
      "blocked",
      "drains",
      "drains",
    ]);
    expect(JSON.parse(dumped.out)).toMatchObject({ drains, workloads });
    expect([asked.code, asked.err, unchecked]).toEqual([1, "", []]);
  });

  test("takes the arguments of kubectl drain, and its printed command ends the real drain", async () => {
    const { out } = await shell(`kubectl orrery drain --kubeconfig ${viewer}`, "missing");
    const [, node] = /^(\S+): blocked$/m.exec(out) ?? [];
    const [, command = "false"] = /^ +try +(kubectl scale .*)$/m.exec(out) ?? [];
    const words = `drain -l kubernetes.io/hostname=${node} --ignore-daemonsets --timeout=2m`;
    expect((await shell(`kubectl orrery ${words}`)).code).toBe(1);
    await succeed(command);
    await succeed(`kubectl ${words}`);
    await succeed(`kubectl orrery drain node/${node}`);
  });

  test("says what to do without a context", async () => {
    expect(await shell("kubectl orrery drain", "missing")).toMatchObject({
      code: 2,
      err: expect.stringContaining("current-context is not set. Pass --context"),
    });
  });
});
