procfile: Procfile
ports: 7001-7006
client: client.mjs
