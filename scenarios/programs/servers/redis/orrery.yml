procfile: Procfile
ports: 6379
write: SET {key} {value}
read: GET {key}
