# Runs .ci/run: the first level for every change, all parts every night, and the parts that a calling workflow names.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'
  workflow_call:
    inputs:
      parts: { type: string, required: true }
permissions:
  contents: read
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The parts install Debian's packages, and create network and mount namespaces as root.
    container:
      image: node:24.24.0-bookworm
      options: --privileged --init --shm-size=2g
    env:
      PARTS: ${{ inputs.parts || (github.event_name == 'schedule' && 'all' || '') }}
    steps:
      # The upgrade tests build earlier releases from the history.
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, path: gateway, persist-credentials: false }
      - if: env.PARTS != ''
        uses: actions/checkout@v7
        with:
          {
            repository: http-tests/cache-tests,
            ref: b55b8bda3dbb8c927c04e85bd8d496a8caa3e4ba,
            path: cache-tests,
            persist-credentials: false,
          }
      - uses: actions/setup-go@v6
        with: { go-version-file: gateway/hack/cluster/go.mod, cache-dependency-path: gateway/hack/*/go.sum }
      - uses: azure/setup-kubectl@v5
        with: { version: v1.32.4 }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      - run: apt-get update && apt-get install -y --no-install-recommends default-jdk-headless maven python3-venv
      # Two tests need user namespaces, and a skip fails here.
      - run: sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: CACHE_TESTS=../cache-tests .ci/run
        working-directory: gateway
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: 'logs-${{ github.run_attempt }}', path: gateway/build/ci }
  readme:
    # A release does not wait for these platforms.
    if: ${{ !inputs.parts }}
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: '^24.24.0', package-manager-cache: false }
      - name: make run
        run: node hack/check-sample.mjs
      # Like a user's machine, these lack Redis and the firewall. The job above allows no skip.
      - run: env -u CI make test
