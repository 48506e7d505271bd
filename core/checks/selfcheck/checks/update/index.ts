/**
 * The check of update_engine and the boot loader. `disk.ts` knows what the slots must look like, `engine.ts` what
 * update_engine does and when.
 */
import { defineCheck } from "../check.js";
import { Timetable } from "../timetable.js";
import { Disk } from "./disk.js";
import { Engine } from "./engine.js";

/** Checks update_engine and the slots of each host. */
export const updateCheck = defineCheck({
  invariants: {
    "update-boot-choice":
      "a new slot is booted once, and again only after it was marked good; otherwise the last good one is",
    "update-slots":
      "version, priority, tries and success of both slots are what the updates and boots so far result in",
    "update-marked-good":
      "a slot is marked good 45 s after update_engine's start or before the first check, not earlier or later",
    "update-status-order": "an update is found, downloaded, written and completed in this order",
    "update-goes-on": "update_engine never stops checking for updates, and never stops during one",
    "update-check-time": "update_engine checks for updates at its times, or when an operator asks",
    "update-error-code": "update_engine reports why an update failed",
  },
  situations: {
    "update-rolled-back": "a host returned to its old slot because the new one failed",
    "update-interrupted": "a host went down while it wrote its other slot",
    "update-installed": "a host booted the version that it had installed",
    "update-boot-cut-short": "a host lost power while it booted a new slot",
    "update-failed": "update_engine gave up an update",
    "update-engine-restarted": "update_engine was restarted during an update",
  },
  create(nodes, findings) {
    const { violate, reach } = findings;
    const timetable = new Timetable();
    const hosts = nodes.map((node, at) => {
      // Hosts of other OS families don't run update_engine.
      if (node.config.agent !== undefined || node.config.agentless !== undefined) return undefined;
      if (node.config.firstSlot !== undefined) return undefined;
      return {
        disk: new Disk(node.config.osVersion),
        engine: new Engine(at, node, timetable, findings),
        isUp: false,
        /** The next look at the slots shows what the boot loader has changed. */
        hasBooted: false,
      };
    });

    return {
      on: {
        "fault.begin": ({ id, fault }, { at }) => timetable.begin(id, fault, at),
        "fault.end": ({ id }, { at }) => timetable.end(id, at),
        "operator.action"(action, { at }) {
          if (action.do !== "attempt-update") return;
          for (const host of hosts) host?.engine.asked(at);
        },
        "host.up"({ version, slot }, { node }) {
          const host = hosts[node];
          if (host === undefined) return;
          host.isUp = true;
          host.hasBooted = true;
          const expected = host.disk.boot();
          if (expected?.slot !== slot || expected.version !== version) {
            const detail = `booted ${version} in ${slot}, not ${expected?.version} in ${expected?.slot}`;
            violate("update-boot-choice", detail, [node]);
          }
          if (host.disk.hasFailed(slot)) reach("update-rolled-back");
          host.engine.booted(slot);
        },
        "host.down"({ reason }, { node, at }) {
          const host = hosts[node];
          if (host === undefined) return;
          // Only a boot loader that has selected a slot can fail before the host is up.
          if (!host.isUp && reason !== "no-bootable-slot") {
            host.disk.boot();
            if (reason === "power-loss") reach("update-boot-cut-short");
          }
          if (host.engine.isWriting) reach("update-interrupted");
          host.isUp = false;
          host.engine.stopped(at);
        },
        "systemd.unit"({ unit, active }, { node, at }) {
          const host = hosts[node];
          if (host === undefined || unit !== "update-engine.service" || active === "active") return;
          if (host.engine.isWriting) {
            reach("update-engine-restarted");
            const { running } = host.engine;
            if (running !== null) host.disk.abandonWrite(running);
          }
          host.engine.stopped(at);
        },
        // This check knows only what update_engine does to the slots.
        "host.slot-changed"(_, { node }) {
          hosts[node] = undefined;
        },
        "host.slot-chosen"({ slot }, { node }) {
          hosts[node]?.disk.prefer(slot);
        },
        "update.slots"({ running, slots }, { node }) {
          const host = hosts[node];
          if (host === undefined || !host.isUp) return;
          const { engine, disk } = host;
          const change = engine.takeChange();
          if (change === "begin") disk.beginWrite(running, engine.version);
          else if (change === "install") disk.install(running);
          else if (change === "good") disk.markGood(running);
          const difference = disk.difference(slots);
          const invariant = host.hasBooted ? "update-boot-choice" : "update-slots";
          host.hasBooted = false;
          if (difference !== null) violate(invariant, difference, [node]);
        },
        "update.marked-good"({ slot }, { node, at }) {
          hosts[node]?.engine.markedGood(slot, at);
        },
        "update.checked"({ result }, { node }) {
          hosts[node]?.engine.checked(result);
        },
        "update.failed"({ code, step }, { node, at }) {
          if (code !== undefined) hosts[node]?.engine.failed(code, at, step);
        },
        "update.status"({ status, version }, { node, at }) {
          hosts[node]?.engine.entered(status, version, at);
        },
      },
      everySecond(at) {
        for (const host of hosts) host?.engine.watchDownload(at);
      },
      finish(at) {
        for (const host of hosts) host?.engine.stopped(at);
      },
    };
  },
});
