import * as z from "zod";
import { hostsOn, ONE_WAY, resolveSides, sideKeys } from "../resolve/sides.js";
import * as json from "../schema/json-fields.js";
import { defineAction } from "./define.js";

export const partition = defineAction({
  kinds: ["partition"],
  about: "Cut links until heal",
  keys: { ...sideKeys, one_way: z.boolean().default(false).describe(ONE_WAY) },
  fields: { from: json.nodes, to: json.nodes, oneWay: z.boolean() },
  resolve: (entry, { source, path, names }) => ({
    ...resolveSides(source, path, entry, names),
    oneWay: entry.one_way,
  }),
  perform(cut, world, { cuts }) {
    cuts.push(cut);
    for (const node of hostsOn(cut, world.hosts.length)) world.invariants.beginExcuse(node);
    world.cut(cut.from, cut.to, cut.oneWay, 1);
  },
});

export const heal = defineAction({
  kinds: ["heal"],
  about: "Restore all links that the timeline has cut",
  keys: {},
  fields: {},
  perform(_, world, { cuts }) {
    for (const cut of cuts.splice(0)) {
      world.cut(cut.from, cut.to, cut.oneWay, -1);
      for (const node of hostsOn(cut, world.hosts.length))
        world.invariants.endExcuse(node, world.at);
    }
  },
});
