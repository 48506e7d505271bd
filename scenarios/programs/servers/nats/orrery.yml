procfile: Procfile
ports: 4222
client: client.mjs
