mariadb-install-db --no-defaults --innodb-log-file-size=4M --datadir="$PWD/data"
npm install --prefix . --ignore-scripts --no-audit --no-fund mysql2@3.27.0
