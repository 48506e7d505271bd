import { readFileSync } from "node:fs";

/**
 * What a host with Flatcar's client library go-omaha 3f8ee03 sent while it updated: a check, the start and end of the download, the
 * installation, the first boot with the new version, and another check.
 */
export const RECORDED = readFileSync(new URL("go-omaha.txt", import.meta.url), "utf8")
  .trim()
  .split("\n\n");

/**
 * What Zincati 0.0.29 sent to `orrery update-service` with the strategy `fleet_lock`, while it updated from 41.20250105.3.0: its
 * steady state, a check, the request for a reboot, and the first two again after the reboot. A script stood in for rpm-ostree.
 */
export const ZINCATI: readonly {
  readonly line: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}[] = JSON.parse(readFileSync(new URL("zincati.json", import.meta.url), "utf8"));

/** What update_engine 0.4.10 sends at each check. */
export function check(machine: string, more = ""): string {
  return `<?xml version="1.0" encoding="UTF-8"?>
<request protocol="3.0" version="update_engine-0.4.10" updaterversion="update_engine-0.4.10" installsource="scheduler" ismachine="1">
    <os version="Chateau" platform="CoreOS" sp="1000.0.0_x86_64"></os>
    <app appid="{e96281a6-d1af-4bde-9a0a-97b76e56dc57}" version="1000.0.0" track="stable" bootid="{11111111-2222-4333-8444-555555555555}" machineid="${machine}" oem="qemu" oemversion="0.0.1" alephversion="1000.0.0" lang="en-US" board="amd64-usr" hardware_class="" delta_okay="false" >
        <ping active="1"></ping>
        <updatecheck></updatecheck>
        <event eventtype="3" eventresult="2" previousversion=""></event>${more}
    </app>
</request>
`;
}

/** What Zincati asks for at each check. */
export const GRAPH =
  "/v1/graph?basearch=x86_64&group=default&node_uuid=e0f3745b108f471cbd4883c6fbed8cdd" +
  "&os_checksum=d34db33f&os_version=1000.0.0&platform=qemu&stream=stable";
