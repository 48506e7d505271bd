import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readOmahaRequest } from "./omaha-request.js";
import { type AnsweredApp, writeOmahaResponse } from "./omaha-response.js";
import { parseXml, writeElement } from "./xml.js";

const bytes = (text: string): Uint8Array => Buffer.from(text);
const read = (text: string) => readOmahaRequest(bytes(text));

/** A check of update_engine 0.4.10, with its spaces and long end tags. */
const CHECK = `<?xml version="1.0" encoding="UTF-8"?>
<request protocol="3.0" version="update_engine-0.4.10" updaterversion="update_engine-0.4.10" installsource="scheduler" ismachine="1">
    <os version="Chateau" platform="CoreOS" sp="1000.0.0_x86_64"></os>
    <app appid="{E96281A6-D1AF-4BDE-9A0A-97B76E56DC57}" version="1000.0.0" track="9a2deb70-37be-4026-853f-bfdd6b347bbe" bootid="{11111111-2222-4333-8444-555555555555}" machineid="0123456789abcdef0123456789abcdef" machinealias="R&amp;D &quot;3&quot;" lang="en-US" board="amd64-usr" hardware_class="" delta_okay="false" >
        <ping active="1"></ping>
        <updatecheck></updatecheck>
        <event eventtype="3" eventresult="2" previousversion=""></event>
    </app>
</request>
`;

test("a check of update_engine is read, with an old name of its group", () => {
  expect(read(CHECK)).toEqual([
    {
      appId: "{E96281A6-D1AF-4BDE-9A0A-97B76E56DC57}",
      alias: 'R&D "3"',
      arch: "amd64",
      platform: "",
      firstVersion: "",
      request: {
        appId: "e96281a6-d1af-4bde-9a0a-97b76e56dc57",
        version: "1000.0.0",
        track: "stable",
        machineId: "0123456789abcdef0123456789abcdef",
        bootId: "11111111-2222-4333-8444-555555555555",
        events: [{ type: 3, result: 2, errorCode: 0, previousVersion: "" }],
        ping: true,
        updateCheck: true,
      },
    },
  ]);
});

test("another Nebraska is recognised by its version and install source", () => {
  const request = (more: string) =>
    `<request version="CoreOSUpdateEngine-0.1.0.0" installsource="scheduler"><app appid="a" ${more}><updatecheck/></app></request>`;
  expect(read(request(""))?.[0]?.request.syncer).toBe("one-release");
  expect(read(request('multi_manifest_ok="true"'))?.[0]?.request.syncer).toBe("all-releases");
  expect(read(CHECK)?.[0]?.request.syncer).toBeUndefined();
});

// The verdicts are those of Go 1.26 for the same documents.
test.each([
  ["", false],
  ["x", false],
  ["<response/>", false],
  ["<Request/>", false],
  ["<request/>", true],
  ["\n <request/>", true],
  ["<request><app/>", false],
  ["<request><app></request></app>", false],
  ["<request version='q'/>", true],
  ["<request version=q/>", false],
  ['<request version="a<b"/>', false],
  ['<request version="&#65;&#x42;&lt;"/>', true],
  ['<request version="a&b"/>', false],
  ['<request version="&nbsp;"/>', false],
  ['<request version="\u0001"/>', false],
  ['<!DOCTYPE request [<!ENTITY a "b">]><request version="x"/>', true],
  ['<!DOCTYPE request [<!ENTITY a "b">]><request version="&a;"/>', false],
  ['<?xml version="1.0" encoding="latin1"?><request/>', false],
  ['<?xml version="1.1"?><request/>', false],
  ['<request><app><event eventtype=" +3 "/></app></request>', true],
  ['<request><app><event eventtype="x"/></app></request>', false],
  ['<request><app delta_okay="maybe"/></request>', false],
])("%j is read like by Go: %s", (text, valid) => {
  expect(read(text) !== null).toBe(valid);
});

test("invalid UTF-8 is malformed", () => {
  expect(readOmahaRequest(Buffer.from('<request version="\xff"/>', "latin1"))).toBe(null);
});

test("a response has the elements of Nebraska, in its order", () => {
  const [app] = read(CHECK) ?? [];
  if (app === undefined) throw new Error("no app");
  const answer = (response: Omit<AnsweredApp["response"], "appId" | "pollIntervalSeconds">) =>
    writeOmahaResponse([
      { app, response: { appId: "", pollIntervalSeconds: null, ...response } },
    ]).replace(/^.*\n.*<\/daystart>|<\/response>$/g, "");
  const id = 'appid="{E96281A6-D1AF-4BDE-9A0A-97B76E56DC57}"';
  expect(answer({ appStatus: "ok", updateCheck: { status: "noupdate" } })).toBe(
    `<app ${id} status="ok"><ping status="ok"></ping><updatecheck status="noupdate"><urls></urls></updatecheck><event status="ok"></event></app>`,
  );
  const manifest = {
    version: "1010.0.0",
    urls: ["https://mirror.test/1010.0.0/"],
    packageName: "update.gz",
    sizeBytes: 300,
    sha1: "c2hhMQ==",
    sha256: "c2hhMjU2",
    isDelta: false,
    disablePayloadBackoff: true,
    maxFailureCountPerUrl: null,
  };
  const file = '<package name="update.gz" hash="c2hhMQ==" size="300" required="true"></package>';
  const action =
    '<action event="postinstall" sha256="c2hhMjU2" DisablePayloadBackoff="true"></action>';
  expect(answer({ appStatus: "ok", updateCheck: { status: "ok", manifest } })).toContain(
    `<updatecheck status="ok"><urls><url codebase="https://mirror.test/1010.0.0/"></url></urls><manifest version="1010.0.0"><packages>${file}</packages><actions>${action}</actions></manifest></updatecheck>`,
  );
  const unknown = "error-failedToRetrieveUpdatePackageInfo";
  expect(answer({ appStatus: unknown, updateCheck: { status: "error-internal" } })).toBe(
    `<app ${id} status="${unknown}"><updatecheck status="error-internal"><urls></urls></updatecheck></app>`,
  );
});

test("attributes survive writing and reading", async () => {
  const unit = fc.constantFrom(..."aé€😀&<>\"';# \t\n\r");
  const text = fc.string({ unit, maxLength: 20 });
  await fc.assert(
    fc.property(text, (value) => {
      const element = parseXml(bytes(writeElement("a", { value })));
      expect(element?.attributes.get("value")).toBe(value);
    }),
  );
});
