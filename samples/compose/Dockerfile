FROM node:22-slim
WORKDIR /app
COPY server.mjs .
CMD ["node", "server.mjs"]
