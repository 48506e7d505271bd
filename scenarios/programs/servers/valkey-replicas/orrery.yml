procfile: Procfile
ports: 7001-7006
write: SET {key} {value}
read: GET {key}
