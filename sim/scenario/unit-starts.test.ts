import { expect, test } from "vitest";
import { startsIn } from "./unit-starts.js";

const UNIT = "/etc/systemd/system/web.service";

function found(lines: string, files: Record<string, string> = {}, links = {}): string[] {
  const firstBoot = { files: { [UNIT]: `[Service]\n${lines}\n`, ...files }, links, presets: {} };
  return startsIn(firstBoot).map((start) =>
    start.kind === "image" ? start.image : start.kind === "file" ? start.option : `? ${start.word}`,
  );
}

test.each([
  ["ExecStart=/usr/bin/docker run --rm \\\n  -p 80:80 -e 'A=b c' nginx -g off", ["nginx:latest"]],
  ["ExecStartPre=-docker pull a:1\nExecStart=docker start -a web", []],
  ["ExecStart=/bin/sh -c 'podman create --name a a:1; exec podman start -a a'", ["a:1"]],
  ['Environment="TAG=2" X=y\nExecStart=docker run $OPTIONS -d quay.io/%p:$TAG', ["quay.io/web:2"]],
  ["ExecStart=docker run a:$TAG", ["? a:$TAG"]],
  ["ExecStart=/opt/bin/docker-compose -f /a.yaml up", ["--compose"]],
  ["ExecStart=podman kube play /a.yaml", ["--manifests"]],
])("%j starts %j", (lines, expected) => {
  expect(found(lines)).toEqual(expected);
});

test("an image may come from a file of variables, a script or a drop-in", () => {
  const env = { "/etc/web.env": "IMAGE=a:1\n" };
  expect(found("EnvironmentFile=-/etc/web.env\nExecStart=docker run $IMAGE", env)).toEqual(["a:1"]);
  const script = '#!/bin/sh\n# docker run old:1\nV=2\nexec docker run \\\n "a:$V"\n/opt/run\n';
  expect(found("ExecStart=/opt/run", { "/opt/run": script })).toEqual(["a:2"]);
  const dropIn = { [`${UNIT}.d/new.conf`]: "[Service]\nExecStart=\nExecStart=docker run a:3\n" };
  expect(found("ExecStart=docker run a:1", dropIn)).toEqual(["a:3"]);
});

test("a masked unit needs no image", () => {
  expect(found("ExecStart=docker run a:1", {}, { [UNIT]: "/dev/null" })).toEqual([]);
});
