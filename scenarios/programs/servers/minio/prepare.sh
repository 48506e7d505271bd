npm install --prefix . --ignore-scripts --no-audit --no-fund aws4@1.13.2
