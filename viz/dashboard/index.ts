/**
 * The web interface of `update-service`, `serve --web` and `rollout --web`.
 *
 *     const { type, body } = dashboardAssets().get("/index.html");
 *
 * `browser/` is the page itself, in React and d3. It has its own `tsconfig.json`, because it needs the types of the DOM.
 * It knows only the routes and types of `core/dashboard`. Read `browser/app.tsx` first.
 */
export { bundleDashboard, dashboardAssets } from "./assets.js";
