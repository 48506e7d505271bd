procfile: Procfile
ports: 7001-7003
write: SET {key} {value}
read: GET {key}
