# syntax=docker/dockerfile:1
FROM node:24.24.0-trixie-slim AS build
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
# A version of the OWASP Core Rule Set, or the URL of its archive. By default, the image uses Debian's package.
ARG CORE_RULE_SET=
COPY hack/image/fetch-rule-set.mjs hack/image/
RUN node hack/image/fetch-rule-set.mjs coreruleset "$CORE_RULE_SET"

FROM node:24.24.0-trixie-slim
# The web application firewall. The licences are in /usr/share/doc/*/copyright.
RUN apt-get update \
  && apt-get install -y --no-install-recommends libmodsecurity3t64 modsecurity-crs \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
ENV NODE_ENV=production
WORKDIR /app
COPY --from=build /src/package.json ./
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/dist dist
COPY --from=build /src/coreruleset /usr/local/share/coreruleset
# The build fails if the library cannot load the rule set.
RUN versions=$(node dist/src/main.js version) && echo "$versions" && echo "$versions" | grep -q 'Core Rule Set [0-9]'
USER 65532:65532
EXPOSE 8480 8481 8483 8484
ENTRYPOINT ["node", "/app/dist/src/main.js"]
CMD ["run"]
