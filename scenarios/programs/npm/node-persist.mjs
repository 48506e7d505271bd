// Saves a value every two seconds. A store that cannot be read counts as empty.
import store from "node-persist";

await store.init({ dir: "store" });
const found = await store.getItem("at").catch(console.error);
console.log(`say found ${found !== undefined}`);
setInterval(() => store.setItem("at", Date.now()), 2000);
