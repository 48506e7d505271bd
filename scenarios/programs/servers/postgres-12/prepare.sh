# initdb refuses root.
[ "$(id -u)" = 0 ] && as="unshare --map-user=65534"
$as initdb --no-sync --auth trust --username postgres data
npm install --prefix . --ignore-scripts --no-audit --no-fund pg@8.23.1
"${ORRERY:-orrery}" samples samples
