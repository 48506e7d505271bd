mkdir data
npm install --prefix . --ignore-scripts --no-audit --no-fund mongodb@6.22.0
