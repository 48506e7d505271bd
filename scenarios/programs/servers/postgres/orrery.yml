procfile: Procfile
ports: 5432
client: samples/postgres.mjs
