import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { urlsInSettings } from "./urls.js";

const { at, file } = scratch();
let projects = 0;
const URL = "jdbc:postgresql://db/shop";
const placeholder = (text: string) => `$\{${text}}`;

test.each([
  ["properties", `spring.datasource.url=${URL}\r\nspring.datasource.username = ann\r\n`, "ann@db"],
  ["properties", `spring.datasource.url=${URL}\n#spring.datasource.username=ann`, "db"],
  ["yml", `spring:\n  datasource:\n    url: ${URL}\n    username: "ann"`, "ann@db"],
  ["yaml", `spring.datasource: { username: ann, url: "${URL}" }`, "ann@db"],
  ["yaml", `url: ${URL}\n---\nspring.datasource.username: of-a-profile`, "db"],
  ["yaml", `url: ${URL}\n  : [`, "db"],
  ["yaml", `url: ${URL}\nspring.datasource.username: ${placeholder("NAME:ann")}`, "ann@db"],
  ["yaml", `url: ${URL}\nspring.datasource.username: ${placeholder("NAME")}`, "db"],
  ["yaml", `url: jdbc:postgresql://${placeholder("HOST:localhost")}/shop`, "given"],
])("application.%s with %j names %s", (extension, text, place) => {
  const folder = `project${++projects}`;
  mkdirSync(at(folder));
  file(`${folder}/application.${extension}`, text);
  expect(urlsInSettings(at(folder), { HOST: "given" })).toEqual([
    `jdbc:postgresql://${place}/shop`,
  ]);
});
