import { expect, test } from "vitest";
import { parseModern } from "./docker-command.js";
import { readLaunch } from "./launch.js";

test.each<[string, object]>([
  [
    "-dp127.0.0.1:80-81:90-91",
    {
      network: {
        ports: [
          { published: 80, target: 90, isLocal: true },
          { published: 81, target: 91 },
        ],
      },
    },
  ],
  ["--net=host -p 80:80 --log-driver none", { network: null, untested: [] }],
  ["-eA=b=c -e OWN", { environment: { A: "b=c", OWN: "1" } }],
  [
    '--entrypoint ["sh","-c"] --stop-timeout 30',
    { settings: { entrypoint: ["sh", "-c"] }, stopTimeout: 30e6 },
  ],
  [
    "--mount type=bind,src=/a,dst=/b,readonly --tmpfs /c:size=1m",
    {
      mounts: [
        { source: "/a", isReadOnly: true },
        { type: "tmpfs", target: "/c" },
      ],
    },
  ],
  ["--privileged --never-seen=1 -P", { untested: ["--privileged", "--never-seen", "-P"] }],
  [
    "-p 53:53/udp -p 1-999999999:1",
    { untested: ["--publish 53:53/udp", "--publish 1-999999999:1"] },
  ],
  [
    "-v /run/docker.sock:/s -v ..:/a -v a:/",
    { mounts: [], untested: ["--volume /run/docker.sock:/s", "--volume ..:/a", "--volume a:/"] },
  ],
  ["--env-file /missing", { untested: ["--env-file /missing"] }],
])("the flags %s are applied or named", (words, expected) => {
  const line = parseModern(["container", "run", ...words.split(" "), "app", "-xy"], "");
  expect(line?.rest).toEqual(["app", "-xy"]);
  const client = {
    engine: "docker",
    module: "",
    args: [],
    environment: { OWN: "1" },
    read: () => undefined,
  } as const;
  expect(readLaunch(line?.flags ?? new Map(), client)).toMatchObject(expected);
});
