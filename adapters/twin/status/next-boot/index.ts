/** Compares what runs on a host with what its next boot would start. Most of this folder tells a person's change from one that a program repeats at each boot. */

export { bootRisksOf, NEXT_BOOT_SCRIPT } from "./next-boot.js";
