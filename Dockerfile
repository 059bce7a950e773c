# syntax=docker/dockerfile:1
FROM node:24.24.0-bookworm-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY tsconfig.json tsconfig.build.json ./
COPY hack/bundle-worker.mjs hack/bundle-dashboard.mjs hack/
COPY src src
COPY dashboard dashboard
COPY controllers controllers
COPY hack/image/prune-runtime.mjs hack/image/
RUN npm run build && npm prune --omit=dev --ignore-scripts && node hack/image/prune-runtime.mjs

FROM node:24.24.0-bookworm-slim
# The web application firewall. The licences are in /usr/share/doc/*/copyright.
RUN apt-get update \
  && apt-get install -y --no-install-recommends libmodsecurity3 modsecurity-crs \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
ENV NODE_ENV=production
WORKDIR /app
COPY --from=build /src/package.json ./
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/dist dist
USER 65532:65532
EXPOSE 8480 8481 8483 8484
ENTRYPOINT ["node", "/app/dist/src/main.js"]
CMD ["run"]
