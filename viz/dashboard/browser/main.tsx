import { createRoot } from "react-dom/client";
import { App } from "./app.js";
import { takeTokenFromAddress } from "./client.js";

takeTokenFromAddress();
addEventListener("hashchange", () => {
  if (takeTokenFromAddress()) location.reload();
});
createRoot(document.getElementById("page") ?? document.body).render(<App />);
