procfile: Procfile
ports: 27017
client: client.mjs
