import type { Question } from "../../../core/operate/update-server/index.js";

/** Writes a request with all that update_engine sends. Texts must need no escapes. */
export function omahaXml({ request }: Question<"omaha">, alias = ""): string {
  const { appId, version, track, bootId, machineId, updateCheck } = request;
  const events = request.events.map(
    ({ type, result, errorCode = 0, previousVersion = "" }) =>
      `<event eventtype="${type}" eventresult="${result}" ${result === 0 ? `errorcode="${errorCode}"` : `previousversion="${previousVersion}"`}></event>`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>
<request protocol="3.0" version="update_engine-0.4.10" updaterversion="update_engine-0.4.10" installsource="scheduler" ismachine="1">
    <os version="Chateau" platform="CoreOS" sp="${version}_x86_64"></os>
    <app appid="{${appId}}" version="${version}" track="${track}" bootid="{${bootId}}" oem="qemu" oemversion="" alephversion="${version}" machineid="${machineId}" machinealias="${alias}" lang="en-US" board="amd64-usr" hardware_class="" delta_okay="false" >
        ${updateCheck ? '<ping active="1"></ping><updatecheck></updatecheck>' : ""}${events.join("")}
    </app>
</request>
`;
}
