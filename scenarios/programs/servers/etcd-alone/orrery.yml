procfile: Procfile
ports: 2379
write: POST /v3/kv/put {"key":"{key}","value":"{value}"}
read: POST /v3/kv/range {"key":"{key}"}
