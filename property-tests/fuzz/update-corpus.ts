import type { Corpus } from "./corpus.js";

const APP = 'appid="{e96281a6-d1af-4bde-9a0a-97b76e56dc57}" track="stable"';

/** Two hosts of flatcar's go-omaha and update_engine, another Nebraska, and an update from grant to reboot. */
const OMAHA = [
  `<?xml version="1.0" encoding="UTF-8"?>\n<request protocol="3.0" version="update_engine-0.4.10"><app ${APP} version="1000.0.0" bootid="b" machineid="m1"><ping active="1"></ping><updatecheck></updatecheck><event eventtype="3" eventresult="2" previousversion=""></event></app></request>`,
  `<request protocol="3.0"><app ${APP} version="1000.0.0" machineid="m3">\n<ping/>\n<updatecheck/>\n</app></request>`,
  `<request><app ${APP} version="1000.0.0" machineid="m2"><event eventtype="14" eventresult="1"/></app></request>`,
  `<request><app ${APP} version="1010.0.0" bootid="c" machineid="m1"><event eventtype="3" eventresult="2" previousversion="1000.0.0"/><updatecheck/></app></request>`,
  `<request><app ${APP} version="1000.0.0" machineid="m2"><event eventtype="3" eventresult="0" errorcode="268435465"/></app></request>\n\n<request><app ${APP} version="1000.0.0" machineid="m2"><ping/><updatecheck/></app></request>`,
  `<request version="CoreOSUpdateEngine-0.1.0.0" installsource="scheduler"><app ${APP} version="0.0.0" machineid="n" multi_manifest_ok="true"><updatecheck/></app></request>`,
];

const OMAHA_WORDS = [
  "<request>",
  "</request>",
  "<app ",
  "</app>",
  "<ping/>",
  "<updatecheck/>",
  "<event ",
  "/>",
  'appid="',
  'version="',
  'track="',
  'machineid="',
  'bootid="',
  'previousversion="',
  '"',
  'eventtype="',
  'eventresult="',
  'errorcode="',
  "13",
  "14",
  "800",
  "3",
  "2",
  "1",
  "0",
  "m1",
  "1000.0.0",
  "1010.0.0",
  "1020.0.0",
  "1020.0.0-a+b",
  "999999999999999999.0.0",
  "stable",
  "<!--",
  "-->",
  "<![CDATA[",
  "]]>",
  "<!DOCTYPE a [<!ENTITY b 'c'>]>",
  "&b;",
  "&amp;",
  "&#65;",
  "<?xml ",
  "?>",
  "x:",
  "xmlns",
  "__proto__",
  "constructor",
  "\n\n",
  "9a2deb70-37be-4026",
];

/** Bodies of Omaha requests, separated by empty lines. Each seed begins with another one. */
export const omahaCorpus = (): Corpus => ({
  seeds: OMAHA.map((_, first) => [...OMAHA.slice(first), ...OMAHA].slice(0, 4).join("\n\n")),
  words: OMAHA_WORDS,
});

const HOST = "node_uuid=e0f3745b108f471cbd4883c6fbed8cdd&os_checksum=d34db33f&os_version=1000.0.0";

const GRAPH = [
  `/v1/graph?basearch=x86_64&stream=stable&group=default&platform=qemu&${HOST}`,
  "/v1/graph?basearch=aarch64&stream=stable&oci=true&rollout_wariness=0.5",
  `/v1/graph?stream=stable&basearch=s390x&${HOST}&rollout_wariness=1e-3`,
  "/v1/graph?stream=next&basearch=x86_64",
  "/v1/graph?stream=stable&basearch=x86_64&rollout_wariness=1",
];

/** Targets of requests for the update graph, one a line. */
export const graphCorpus = (): Corpus => ({
  seeds: [GRAPH.join("\n"), GRAPH.toReversed().join("\n")],
  words: [
    "basearch=",
    "stream=",
    "oci=",
    "true",
    "false",
    "node_uuid=",
    "rollout_wariness=",
    "group=",
    "os_version=",
    "os_checksum=",
    "platform=",
    "&",
    "=",
    "?",
    "%",
    "%00",
    "%ff",
    "+",
    "#",
    ";",
    "x86_64",
    "aarch64",
    "stable",
    "0.0",
    "1.0",
    "-1",
    "NaN",
    "inf",
    "1e999",
    "0x1p-2",
    "__proto__",
  ],
});

const slot = (path: string, id: string): string =>
  `/v1/${path} true {"client_params":{"id":"${id}","group":"default"}}`;

const pair = (id: string) => [slot("pre-reboot", id), slot("steady-state", id)] as const;
const [A, B, C] = [pair("a"), pair("b"), pair("é")] as const;

/** Requests for reboot slots, one a line. */
export const fleetLockCorpus = (): Corpus => ({
  seeds: [
    [...A, ...B, ...C].join("\n"),
    [A[0], `&${B[0]}`, C[0], A[1], `&${C[0]}`, B[1]].join("\n"),
    [A[0], A[0], `&${A[1]}`, B[0], `&${C[0]}`, `&${A[0]}`].join("\n"),
  ],
  words: [
    "/v1/pre-reboot",
    "/v1/steady-state",
    " true ",
    " false ",
    "&",
    "\n",
    '"client_params":',
    '"id":',
    '"group":',
    '"default"',
    '"a"',
    '"b"',
    '"c"',
    "{",
    "}",
    "[",
    "]",
    ",",
    "null",
    "1",
    '"ID":',
    '"\\u212a"',
    "\\u0000",
    "\\ud800",
    "__proto__",
    "a/b",
    "%2f",
    " ",
    '"Client_Params":',
  ],
});
