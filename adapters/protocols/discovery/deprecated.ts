export {
  /** @deprecated Use `LocalRegistry`. */
  LocalRegistry as RegistryDesk,
} from "./local.js";
export {
  /** @deprecated Use `DiscoveryServer`. */
  DiscoveryServer as DiscoveryFront,
} from "./server.js";
