/**
 * A lab of real hosts on one Linux machine: containers of systemd-nspawn with two root slots, RAUC, systemd and
 * SSH, and etcd if asked. It needs root. `npm run lab -- up` starts three hosts.
 *
 *     const reason = whyNoLab();
 *     if (reason !== null) throw new Error(reason);
 *     const settings = labSettings(process.env);
 *     const hosts = await labUp(settings, 3, console.log);
 *     await labKill(settings, hosts[0]?.name ?? ""); // as a power loss
 *     await labDown(settings);
 */
export { labCopyWith } from "./copy.js";
export { buildEtcd, ETCD_LINES, type EtcdLine, etcdModule } from "./etcd-programs.js";
export { type LabDefect, labImage } from "./images.js";
export { labDown, labKill, labOn, labUp } from "./lab.js";
export { ensureEtcdCertificates } from "./member.js";
export { labOstree, labOstreeRelease } from "./ostree.js";
export { LAB_APT, labPackage, labPlain } from "./packages.js";
export {
  type LabHost,
  type LabSettings,
  labPaths,
  labSettings,
  testLabSettings,
} from "./settings.js";
export { hasProgram, place, run, shell, whyNoLab, whyNoVm } from "./shell.js";
export { vmImage } from "./vm.js";
