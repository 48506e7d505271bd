import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { entrancesOf } from "./index.js";

const { file } = scratch();

const read = (services: object): ReturnType<typeof entrancesOf> =>
  entrancesOf(file("compose.yaml", JSON.stringify({ services })), {});

const db = { image: "redis", ports: ["6379:6379"] };
const web = { build: ".", depends_on: ["db"] };
const front = { ports: ["80:80"], depends_on: ["web"] };

test.each<[string, object, string[]]>([
  [
    "a dashboard precedes the port that it hides, and the database is not tried",
    { db, web: { ...web, ports: ["81:80"] }, flower: { ...front, image: "flower" } },
    ["flower at 80", "web at 81", "web"],
  ],
  [
    "a proxy and its server are no replicas",
    { db: { image: "redis" }, web: { ...web, scale: 2 }, proxy: { image: "nginx" } },
    ["proxy | web-1 web-2"],
  ],
  ["a database in front comes last", { db, web }, ["web", "db at 6379"]],
  [
    "an image beside built ones is not the user's",
    { db: { image: "redis" }, web, other: { image: "other" } },
    ["web"],
  ],
  [
    "an unknown image behind another may be a database",
    { kv: { image: "kv" }, web: { image: "shop", depends_on: ["kv"] } },
    ["web"],
  ],
])("%s", (_, services, expected) => {
  const described = read(services)?.entrances.map(({ groups, ports }) =>
    [groups.map((hosts) => hosts.join(" ")).join(" | "), ...(ports ?? [])].join(" at "),
  );
  expect(described).toEqual(expected);
});

test("a service gets its port published once, and only if it has not done so itself", () => {
  const project = read({ my_web: { build: ".", scale: 2 }, db });
  const servers = [
    { host: "my-web-1", port: 80 },
    { host: "my-web-2", port: 80 },
    { host: "db", port: 6379 },
  ];
  expect(project?.publishFor(servers)).toEqual(["my_web:80"]);
});

test("the variables are those of the application, with the values of its env_file", () => {
  file("web.env", "ADMIN_PASSWORD=s3cr3t");
  const services = {
    web: { ...web, env_file: "web.env" },
    db: { ...db, environment: ["ADMIN_PASSWORD=other"] },
  };
  expect(read(services)?.variables).toEqual([{ ADMIN_PASSWORD: "s3cr3t" }]);
});
