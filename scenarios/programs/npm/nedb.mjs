// Inserts a document every two seconds.
import Datastore from "nedb";

const store = new Datastore({ filename: "store.db" });
store.loadDatabase(() =>
  store.find({}, (_, documents) => {
    console.log(`say found ${documents.length > 0}`);
    setInterval(() => store.insert({ at: Date.now() }), 2000);
  }),
);
