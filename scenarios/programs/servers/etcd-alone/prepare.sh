go mod init example.com/etcd
go get go.etcd.io/etcd/server/v3@v3.5.4
cp "$(go list -m -f "{{.Dir}}" go.etcd.io/etcd/server/v3)/main.go" .
