procfile: Procfile
ports: 5432
client: samples/postgres-lists.mjs
properties: isolated:serializable
