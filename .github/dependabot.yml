version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    groups:
      runtime: { dependency-type: production }
      development: { dependency-type: development }
    ignore:
      - { dependency-name: '@types/node', update-types: ['version-update:semver-major'] }
      # See src/shared/formats/regex/metered-regex.ts.
      - { dependency-name: re2js, versions: ['>=2.13'] }
  - package-ecosystem: npm
    directory: /hack/site
    schedule: { interval: monthly }
  # A new Node brings OpenSSL's security fixes. A test keeps the image's Node equal to the one in package.json.
  - package-ecosystem: docker
    directory: /
    schedule: { interval: daily }
    ignore:
      - { dependency-name: node, update-types: ['version-update:semver-major'] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ['*'] }
  # The test cluster follows new releases of the Gateway API.
  - package-ecosystem: gomod
    directory: /hack/cluster
    schedule: { interval: weekly }
    allow:
      - dependency-name: 'sigs.k8s.io/gateway-api*'
