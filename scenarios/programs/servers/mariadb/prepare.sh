mariadb-install-db --no-defaults --datadir="$PWD/data"
npm install --prefix . --ignore-scripts --no-audit --no-fund mysql2@3.27.0
"${ORRERY:-orrery}" samples samples
