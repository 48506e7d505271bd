import { createRoot } from "react-dom/client";
import { App } from "./app.js";
import { takeTokenFromAddress } from "./client.js";
import { keepFocus } from "./parts/layout.js";
import { keepScroll } from "./scroll.js";

takeTokenFromAddress();
addEventListener("hashchange", () => {
  if (takeTokenFromAddress()) location.reload();
});
keepFocus();
keepScroll();
createRoot(document.getElementById("page") ?? document.body).render(<App />);
