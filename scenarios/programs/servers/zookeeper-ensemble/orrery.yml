procfile: Procfile
ports: 2181
client: client.mjs
