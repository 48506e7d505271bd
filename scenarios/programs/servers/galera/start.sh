# Only the first start of db1 founds the cluster. The mark is synced, because a second founding would split the cluster.
if [ "$1" = db1 ] && [ ! -d founded ]; then
  mkdir founded
  sync
  first=--wsrep-new-cluster
fi
exec mariadbd --defaults-file="$PWD/galera.cnf" --datadir="$PWD/data" --wsrep-node-address="$1" $first
