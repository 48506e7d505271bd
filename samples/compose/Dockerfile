FROM node:26-slim
WORKDIR /app
COPY server.mjs .
CMD ["node", "server.mjs"]
