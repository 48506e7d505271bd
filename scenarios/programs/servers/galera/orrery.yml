procfile: Procfile
ports: 3306
client: client.mjs
