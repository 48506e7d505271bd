# Orrery with Docker's client and Compose, for checks on a Mac or in CI. The context is Orrery's own folder: a built checkout, or
# the installed package. docs/reference/containers.md has the commands.
ARG BASE=node:26-slim
ARG CLIENT=docker:28-cli
FROM ${CLIENT} AS client
FROM ${BASE}

# Scripts of --tests mostly need these. A base without apt must bring its own.
RUN if command -v apt-get >/dev/null && ! { command -v curl && command -v jq; } >/dev/null; then \
  apt-get update && apt-get install -y --no-install-recommends curl jq && rm -rf /var/lib/apt/lists/*; fi

COPY --from=client /usr/local/bin/docker /usr/local/bin/
COPY --from=client /usr/local/libexec/docker/cli-plugins/docker-compose /usr/local/libexec/docker/cli-plugins/

# The packages are installed anew, because those of a Mac lack the tracer for Linux.
WORKDIR /opt/orrery
COPY package.json LICENSE NOTICE ./
RUN npm pkg delete devDependencies scripts \
  && npm install --ignore-scripts --no-audit --no-fund \
  && npm cache clean --force
COPY dist dist
COPY docs docs
COPY guard guard
COPY samples samples
COPY scenarios scenarios
COPY sim/go/overlay sim/go/overlay
RUN chmod +x dist/bin/orrery.js && ln -s /opt/orrery/dist/bin/orrery.js /usr/local/bin/orrery

ENV XDG_CACHE_HOME=/cache
ENTRYPOINT ["orrery"]
