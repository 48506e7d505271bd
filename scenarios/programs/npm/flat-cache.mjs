// Saves a value every two seconds.
import { FlatCache } from "flat-cache";

const store = new FlatCache({ cacheDir: ".", cacheId: "store.json" });
store.load();
console.log(`say found ${store.get("at") !== undefined}`);
setInterval(() => {
  store.set("at", Date.now());
  store.save();
}, 2000);
