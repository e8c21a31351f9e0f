# Its CMD and its HEALTHCHECK are run in a test. It has never been built by a container engine.
# Build it in a folder with the file that `npm pack` has written. Temporal's SDK needs glibc, so Alpine does not work.
FROM node:26-bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates && rm -rf /var/lib/apt/lists/*
COPY temporal-hbase-*.tgz /tmp/temporal-hbase.tgz
# An older SDK cannot continue a run that a newer one has worked on, so every build must get the same one.
ARG SDK=1.29.0
# These two have no release of that version. They work with a newer SDK.
ARG PLUGIN=1.28.0
ARG ENVCONFIG=1.24.0
WORKDIR /opt/temporal-hbase
RUN npm install --save-exact /tmp/temporal-hbase.tgz @temporalio/plugin@$PLUGIN @temporalio/envconfig@$ENVCONFIG $(printf "@temporalio/%s@$SDK " activity client common worker workflow) && npm cache clean --force
ENV PATH=/opt/temporal-hbase/node_modules/.bin:$PATH
USER node
EXPOSE 9464
HEALTHCHECK --start-period=60s CMD ["node", "-e", "http.get('http://127.0.0.1:9464/healthz', { agent: false }, ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1))"]
# A worker may need 20 s to end, so run it with `--stop-timeout 30`.
# Mount the clusters file and the SSH key at /etc/temporal-hbase. The key must belong to the user 1000, with the mode 0600.
CMD ["temporal-hbase", "worker", "--clusters", "/etc/temporal-hbase/clusters.yaml", "--metrics", "0.0.0.0:9464", "--log", "json"]
