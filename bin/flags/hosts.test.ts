import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import { inProcess } from "../testing/in-process.js";
import { scratch } from "../testing/program.js";

const { at } = scratch();

test("a folder of Ansible is refused with the way to its listing", async () => {
  mkdirSync(at("inventory/group_vars"), { recursive: true });
  const { code, err } = await inProcess("status", "--hosts", at("inventory"));
  expect([code, err]).toEqual([2, expect.stringContaining("ansible-inventory -i FOLDER --list")]);
});
