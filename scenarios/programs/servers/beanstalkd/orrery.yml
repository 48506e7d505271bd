procfile: Procfile
ports: 11300
client: client.mjs
