import { existsSync } from "node:fs";
import { join, normalize, relative, sep } from "node:path";
import { PACKAGE_FOLDER } from "../terminal/package.js";

/** Inputs that come with the package. Every command takes `sample:NAME` in place of a path. */
export const SAMPLES: ReadonlyMap<string, { readonly path: string; readonly about: string }> =
  new Map([
    [
      "notes",
      { path: "samples/notes", about: "a project in Node with a database, and with a bug" },
    ],
    [
      "server",
      { path: "samples/server/Procfile", about: "the Procfile of a store in Node, with a bug" },
    ],
    [
      "shop",
      { path: "samples/shop/Procfile", about: "the Procfile of a shop in Node, with two bugs" },
    ],
    [
      "replicas",
      {
        path: "samples/replicas/Procfile",
        about: "the Procfile of three replicas in Node, for --rollout",
      },
    ],
    [
      "compose",
      { path: "samples/compose", about: "a Compose project of Node and Redis, with a bug" },
    ],
    [
      "patroni",
      { path: "samples/patroni", about: "manifests of PostgreSQL with Patroni, and their client" },
    ],
    [
      "cloudnative-pg",
      { path: "samples/cloudnative-pg", about: "a database for that operator, and its client" },
    ],
    [
      "sentinel",
      {
        path: "samples/sentinel-client.mjs",
        about: "a module for --client that follows Redis Sentinel",
      },
    ],
    [
      "postgres",
      {
        path: "samples/postgres-client.mjs",
        about: "a module for --client, which needs the package pg",
      },
    ],
    [
      "postgres-lists",
      {
        path: "samples/postgres-lists.mjs",
        about: "a module for --client with transactions of PostgreSQL",
      },
    ],
    [
      "mariadb-lists",
      { path: "samples/mariadb-lists.mjs", about: "the same for MariaDB, with the package mysql2" },
    ],
    [
      "program",
      {
        path: "scenarios/programs/payment/wrong.mjs",
        about: "an HTTP service for payments, with a bug",
      },
    ],
    [
      "fixed-program",
      { path: "scenarios/programs/payment/right.mjs", about: "the same without the bug" },
    ],
    [
      "properties",
      { path: "scenarios/programs/payment/properties.mjs", about: "what must hold for both" },
    ],
    [
      "go",
      {
        path: "scenarios/programs/go/tickets",
        about: "a Go program that numbers tickets, with a bug",
      },
    ],
    [
      "outage",
      { path: "samples/outage", about: "the logs of three real etcd members in a staged outage" },
    ],
    [
      "hosts",
      {
        path: "samples/hosts.csv",
        about: "an inventory of five hosts, which are always simulated",
      },
    ],
    [
      "policy",
      { path: "samples/policy.yaml", about: "a rollout policy with a canary and a health gate" },
    ],
    [
      "cluster",
      {
        path: "samples/cluster.json",
        about: "a Kubernetes cluster with a node that cannot be drained",
      },
    ],
    ["change", { path: "samples/change.yaml", about: "a manifest that lets this node be drained" }],
  ]);

/** The shorter of its absolute and relative paths, because answers print it. Null if there is no such sample. */
export function samplePath(name: string): string | null {
  const sample = SAMPLES.get(name);
  if (sample === undefined) return null;
  const path = join(PACKAGE_FOLDER, sample.path);
  const near = relative(process.cwd(), path) || ".";
  return near.length < path.length ? near : path;
}

export const isSample = (path: string): boolean =>
  SAMPLES.keys().some((name) => samplePath(name) === path);

/** The files of this package that a path may mean, also if it is a path of another installation. It cannot lead out of their folders. */
export function packagedCopies(path: string): string[] {
  const parts = normalize(path).split(sep);
  return parts
    .flatMap((part, i) =>
      /^(?:samples|scenarios)$/.test(part) ? join(PACKAGE_FOLDER, ...parts.slice(i)) : [],
    )
    .filter((copy) => existsSync(copy));
}

/** The samples that the command line has named, by their paths. */
const typed = new Map<string, string>();

/** Undoes `withSample`, so that output has the word that the user typed. */
export function asTyped(word: string): string {
  for (const [path, name] of typed) {
    if (word.startsWith(path) && /^(?:$|[@#/])/.test(word.slice(path.length)))
      return name + word.slice(path.length);
  }
  return word;
}

/** Replaces the name of a sample in a word of the command line. Other words stay, since `sample:1` may be an image or a host. */
export function withSample(word: string, warn: (text: string) => void = console.error): string {
  return word.replace(/(?<=^|^--[\w-]+=)sample:([a-z-]+)(?=$|[@#/])/, (whole, name: string) => {
    if (existsSync(whole)) return whole;
    const path = samplePath(name);
    if (path === null)
      warn(
        `There is no ${whole}. The samples are sample:${[...SAMPLES.keys()].join(", sample:")}.`,
      );
    else typed.set(path, whole);
    return path ?? whole;
  });
}
