/**
 * Users, roles, permissions and login tokens: etcd's auth store. It decides nothing by itself; the checks of requests are
 * in `server/auth-check.ts`.
 *
 * ```ts
 * const auth = createAuthStore();
 * changeAuth(auth, { op: "auth-user-add", name: "root", password: "p" }, profile);
 * changeAuth(auth, { op: "auth-user-grant-role", user: "root", role: "root" }, profile);
 * changeAuth(auth, { op: "auth-enable" }, profile); // refused without root
 * ```
 *
 * The store is replicated. `Tokens` are not: every member learns of new tokens from the log, and lets them expire itself.
 */
export { permitsRange } from "./range.js";
export {
  AUTH_ERROR,
  type AuthImage,
  type AuthRole,
  type AuthStore,
  type AuthUser,
  authStoreOf,
  changeAuth,
  checkPassword,
  createAuthStore,
  hasRootRole,
  imageOfAuth,
  passwordRefusal,
  permissionsOf,
  ROOT,
  readAuth,
} from "./store.js";
export {
  assignToken,
  createTokens,
  disableTokens,
  drawToken,
  enableTokens,
  indexOfToken,
  type Tokens,
  userOfToken,
  voidTokensOf,
} from "./token.js";
