procfile: Procfile
ports: 9000
client: client.mjs
