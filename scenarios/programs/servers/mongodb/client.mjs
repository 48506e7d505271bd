import { MongoClient } from "mongodb";

const OPTIONS = { directConnection: true, serverSelectionTimeoutMS: 3000, socketTimeoutMS: 5000 };
let client;

async function entries({ host, port }) {
  client ??= new MongoClient(`mongodb://${host}:${port}`, OPTIONS);
  await client.connect();
  return client.db("test").collection("orrery");
}

export async function write({ key, value, ...server }) {
  await (await entries(server)).insertOne({ _id: key, value }, { writeConcern: { journal: true } });
}

export async function read({ key, ...server }) {
  return (await entries(server)).findOne({ _id: key });
}
