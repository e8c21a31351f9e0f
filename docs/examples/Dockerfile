# Its CMD and its HEALTHCHECK are run in a test. It has never been built by a container engine.
# Build it in a folder with the file that `npm pack` has written. Temporal's SDK needs glibc, so Alpine does not work.
FROM node:24-bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists/*
COPY temporal-hbase-*.tgz /tmp/temporal-hbase.tgz
RUN npm install --global /tmp/temporal-hbase.tgz && npm cache clean --force
USER node
EXPOSE 9464
HEALTHCHECK --start-period=60s CMD ["node", "-e", "fetch('http://127.0.0.1:9464/healthz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
# Mount the clusters file and the SSH key at /etc/temporal-hbase. The key must belong to the user 1000, with the mode 0600.
CMD ["temporal-hbase", "worker", "--clusters", "/etc/temporal-hbase/clusters.yaml", "--metrics", "0.0.0.0:9464", "--log", "json"]
