# What stands for a container image, by the last part of its name.
# {bin}: folder of the cluster's binaries, {repo}: this repository.
echo-basic:
  command: ['{bin}/echo-basic']
trickster-gateway:
  # As in the Dockerfile, with the working tree in the place of the image's /app.
  command: [/app/node_modules/node/bin/node, /app/dist/src/main.js]
  user: 65532
  mounts: { /app: '{repo}' }
# The previous release, which test/e2e/upgrade/prepare.sh builds.
trickster-gateway-previous:
  command: [/app/node_modules/node/bin/node, /app/dist/src/main.js]
  user: 65532
  mounts: { /app: '{repo}/build/previous-release' }
# The HTTP-01 solver of cert-manager, which hack/addons/build.sh builds.
cert-manager-acmesolver:
  command: [/addons/bin/cert-manager, solver]
  user: 65532
  mounts: { /addons: '{repo}/build/addons' }
# The origin of test/e2e: a script that Node.js runs as it is.
e2e-origin:
  command: [/app/node_modules/node/bin/node, /app/test/e2e/tools/origin.ts]
  user: 65532
  mounts: { /app: '{repo}' }
# Where users of the cases sign in.
e2e-identity-provider:
  command: [/app/node_modules/node/bin/node, /app/test/e2e/tools/identity-provider.ts]
  user: 65532
  mounts: { /app: '{repo}' }
# The oidc-provider library, as an OpenID Connect provider.
e2e-oidc-provider:
  command: [/app/node_modules/node/bin/node, /app/test/e2e/tools/oidc-provider.ts]
  user: 65532
  mounts: { /app: '{repo}' }
# Debian's redis-server, which cases share a cache by.
redis:
  command: [redis-server]
  user: 65532
