import { expect, test } from "vitest";
import { parseStatus } from "./read.js";
import { lookAt, prints } from "./testing/mock-host.js";

const OFF = "[updates]\nenabled = false\n";

test.each([
  ["UnitFileState=enabled", {}, true],
  ["UnitFileState=disabled\nWantedBy=multi-user.target", {}, true],
  ["UnitFileState=static\nWantedBy=", {}, undefined],
  ["UnitFileState=masked\nWantedBy=multi-user.target", {}, undefined],
  ["UnitFileState=enabled", { "etc/zincati/config.d/90-off.toml": OFF }, undefined],
  ["UnitFileState=enabled", { "run/zincati/config.d/90-off.toml": OFF }, true],
])(
  "whether a stopped Zincati with %j and %j returns with the next boot",
  (unit, files, returns) => {
    const units = { "zincati.service": `ActiveState=inactive\n${unit}` };
    expect(parseStatus("h", lookAt({ files, units }))?.agents[0]?.rebootsAfterBoot).toBe(returns);
  },
);

const FAILED = "E1227 12:00:00.1 7 action.cc:9] Postinst failed\nUpdate failed.\nError event sent.";

test.each([
  ["", FAILED, "Postinst failed"],
  ["", `${FAILED}\nNo update.`, ""],
  ["SERVER=disabled", FAILED, ""],
])(
  "the last failure of an idle update_engine with %j and the journal %j",
  (conf, journal, error) => {
    const files = { "etc/flatcar/update.conf": conf };
    const programs = {
      update_engine_client: "echo CURRENT_OP=UPDATE_STATUS_IDLE",
      journalctl: prints(journal),
    };
    expect(parseStatus("h", lookAt({ files, programs }))?.installError).toBe(error);
  },
);

test.each([
  [
    "USEC=1893808800000000\nWARN_WALL=1\nMODE=reboot\n",
    ["scheduled a reboot for 2030-01-05 02:00 UTC"],
  ],
  ["USEC=1893808800000000\nMODE=poweroff\n", ["scheduled a poweroff for 2030-01-05 02:00 UTC"]],
  ["", ["scheduled a shutdown for an unknown time"]],
  ["USEC=1893808800000000\nMODE=dry-reboot\n", []],
])("logind's schedule %j is an agent that reboots", (text, states) => {
  const status = parseStatus("h", lookAt({ files: { "run/systemd/shutdown/scheduled": text } }));
  expect(status?.agents).toMatchObject(
    states.map((state) => ({ name: "logind", state, reboots: true })),
  );
});
