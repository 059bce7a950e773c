# syntax=docker/dockerfile:1
FROM node:26.15.1-trixie-slim AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY tsconfig.json tsconfig.build.json ./
COPY hack/bundle-*.mjs hack/
COPY src src
COPY dashboard dashboard
COPY controllers controllers
COPY hack/image/prune-runtime.mjs hack/image/
RUN npm run build && npm prune --omit=dev --ignore-scripts && node hack/image/prune-runtime.mjs
# A version of the OWASP Core Rule Set, or the URL of its archive. By default, the image uses Debian's package.
ARG CORE_RULE_SET=
COPY hack/image/fetch-rule-set.mjs hack/image/
RUN node hack/image/fetch-rule-set.mjs coreruleset "$CORE_RULE_SET"

FROM node:26.15.1-trixie-slim
# `make publish-image` adds the repository and the commit.
LABEL org.opencontainers.image.title="trickster-gateway" \
  org.opencontainers.image.description="A Kubernetes Gateway API and Ingress controller with a built-in caching proxy" \
  org.opencontainers.image.version="0.15.0-rc.1" \
  org.opencontainers.image.licenses="Apache-2.0"
# The web application firewall, and the allocator of its inspector processes. The licences are in /usr/share/doc/*/copyright.
RUN apt-get update \
  && apt-get install -y --no-install-recommends libmodsecurity3t64 modsecurity-crs libtcmalloc-minimal4t64 \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
ENV NODE_ENV=production
WORKDIR /app
COPY LICENSE ./
COPY --from=build /src/package.json ./
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/dist dist
# The command for `kubectl exec`.
RUN chmod a+x dist/src/main.js && ln -s /app/dist/src/main.js /usr/local/bin/trickster-gateway
COPY --from=build /src/coreruleset /usr/local/share/coreruleset
# The build fails if the library cannot load the rule set.
RUN versions=$(NODE_DISABLE_COMPILE_CACHE=1 trickster-gateway version) && echo "$versions" && echo "$versions" | grep -q 'Core Rule Set [0-9]'
# V8's bytecode. Only root may change it afterwards, because the gateway runs it.
COPY hack/image/fill-compile-cache.mjs /tmp/
RUN install -d -o 65532 node_modules/.cache \
  && setpriv --reuid 65532 --regid 65532 --clear-groups node /tmp/fill-compile-cache.mjs \
  && chown -R 0:0 node_modules/.cache && chmod -R a+rX node_modules/.cache && rm /tmp/fill-compile-cache.mjs
# The default storage of automatic certificates, for a user whose home is /. A new volume inherits its owner.
RUN install -d -o 65532 -g 65532 /.local/state/trickster-gateway /.local/state/trickster-gateway/acme
USER 65532:65532
EXPOSE 8480 8481 8483 8484
ENTRYPOINT ["node", "/app/dist/src/main.js"]
CMD ["run"]
