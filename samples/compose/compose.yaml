name: notes
services:
  web:
    build: .
    restart: always
    ports: ["3000:3000"]
    environment: [RECONNECT]
    depends_on: [db]
  db:
    image: redis:7
    restart: always
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    volumes: [data:/data]
volumes:
  data:
