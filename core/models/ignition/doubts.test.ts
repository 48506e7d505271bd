import { expect, test } from "vitest";
import { bootDoubts, fedoraImage, flatcarImage } from "./index.js";

test("a group outside /etc/group of Fedora CoreOS can own a file, but no user can join it", () => {
  const config = {
    ignition: { version: "3.4.0" },
    passwd: {
      users: [{ name: "a", groups: ["wheel", "video", "own"] }],
      groups: [{ name: "own" }],
    },
    storage: { files: [{ path: "/etc/a", group: { name: "dialout" } }] },
  };
  expect(bootDoubts(config, config, fedoraImage())).toMatchObject([
    { at: ["passwd", "users", 0, "groups", 1], found: expect.stringContaining("group video") },
  ]);
  expect(bootDoubts(config, config, flatcarImage())).toEqual([]);
});
