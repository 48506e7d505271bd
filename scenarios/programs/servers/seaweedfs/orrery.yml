procfile: Procfile
ports: 8888
write: PUT /files/{key}?fsync=true {value}
read: GET /files/{key}
