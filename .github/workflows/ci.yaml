# Runs a level of .ci/run, with one job for each of its groups. Branch protection needs to require only the job `passed`.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:
  workflow_call:
    inputs:
      level: { type: string, required: true }
permissions:
  contents: read
concurrency:
  group: ci-${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  select:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      groups: ${{ steps.groups.outputs.groups }}
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - id: groups
        env:
          LEVEL: ${{ inputs.level || 'pull-request' }}
        shell: bash
        run: .ci/select "$LEVEL" | jq -Rrn '"groups=\([inputs | split(" ")[0]])"' >>"$GITHUB_OUTPUT"
  check:
    needs: select
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.select.outputs.groups) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # The parts install Debian's packages, and create network and mount namespaces as root.
    container:
      image: node:26.15.1-bookworm
      options: --privileged --init --shm-size=2g
    env:
      PARTS: ${{ matrix.group }}
    steps:
      # The upgrade tests build earlier releases from the history.
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, path: gateway, persist-credentials: false }
      - if: inputs.level
        uses: actions/checkout@v7
        with:
          {
            repository: http-tests/cache-tests,
            ref: b55b8bda3dbb8c927c04e85bd8d496a8caa3e4ba,
            path: cache-tests,
            persist-credentials: false,
          }
      # Each group has its own Go cache. A shared one would be saved by the first group to end, which compiles the least.
      - run: echo "$PARTS" >group
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache-dependency-path: |
            gateway/hack/*/go.sum
            group
      - uses: azure/setup-kubectl@v5
        with: { version: v1.32.4 }
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      # Debian's Python and Maven are too old, and setup-python has no builds for Debian.
      - run: |
          micromamba create -y -q -p /opt/python -c conda-forge "python=$(cat gateway/.python-version)" pip
          curl -fsS https://archive.apache.org/dist/maven/maven-3/3.10.3/binaries/apache-maven-3.10.3-bin.tar.gz | tar -xzC /opt
          ln -s /opt/python/bin/python3 /opt/apache-maven-3.10.3/bin/mvn /usr/local/bin
      - run: apt-get update
      # Two tests need user namespaces, and a skip fails here.
      - run: sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
      # This timeout is shorter than the job's, so that a run that hangs still uploads its logs.
      - run: CACHE_TESTS=../cache-tests .ci/run
        working-directory: gateway
        timeout-minutes: 120
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.group }}-${{ github.run_attempt }}
          path: |
            gateway/build/ci
            gateway/build/fuzz
  readme:
    # A release does not wait for these platforms.
    if: inputs.level != 'release'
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
        with: { node-version: '^26.15.1', package-manager-cache: false }
      - name: make run
        run: node hack/check-sample.mjs
      # Like a user's machine, these lack Redis and the firewall. The job above allows no skip.
      - run: env -u CI make test
  passed:
    needs: [select, check, readme]
    # Branch protection takes a skipped job for a success, so this one must also run after a failure.
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - env:
          CHECK: ${{ needs.check.result }}
          README: ${{ inputs.level == 'release' && 'success' || needs.readme.result }}
        run: |
          echo "check: $CHECK, readme: $README"
          [ "$CHECK $README" = 'success success' ]
