# Publishes the image, the chart and the downloads when a version tag has passed the release check. Every step can be repeated.
# By default, the image and the chart go to this repository's container registry. For another registry, set the variables
# REGISTRY and IMAGE_REPOSITORY, and the secrets REGISTRY_USERNAME and REGISTRY_PASSWORD.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  # A wrong tag would otherwise be found only after the release check.
  tag:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - run: hack/release/check-tag.sh "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
  check:
    needs: tag
    uses: ./.github/workflows/ci.yaml
    with: { level: release }
  release:
    needs: check
    permissions: { contents: write, packages: write, id-token: write, attestations: write }
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      TAG: ${{ github.ref_name }}
      REGISTRY: ${{ vars.REGISTRY || 'ghcr.io' }}
      REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      DOWNLOAD_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
    steps:
      - name: Name the image
        id: name
        env:
          NAME: ${{ vars.IMAGE_REPOSITORY || github.repository }}
        # GitHub allows capital letters in a repository's name, but registries do not.
        run: |
          echo "repository=$REGISTRY/${NAME,,}" >>"$GITHUB_OUTPUT"
          echo "IMAGE=$REGISTRY/${NAME,,}:${TAG#v}" >>"$GITHUB_ENV"
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: '^26.15.1', package-manager-cache: false }
      - uses: actions/setup-go@v6
        with: { go-version: '1.27', cache: false }
      - run: sudo hack/install-packages.sh
      - run: make check-release IMAGE="$IMAGE"
      # The release check has used a stand-in for the base image.
      - run: sudo env "PATH=$PATH" make check-image PULL=1
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ secrets.REGISTRY_USERNAME || github.actor }}
          # No other registry may receive this job's token.
          password: ${{ secrets.REGISTRY_PASSWORD || (env.REGISTRY == 'ghcr.io' && github.token || '') }}
      - name: Push the image
        id: image
        run: |
          make publish-image IMAGE="$IMAGE"
          echo "digest=$(jq -r '."containerimage.digest"' build/image.json)" >>"$GITHUB_OUTPUT"
      # Docker Hub has no nested repositories. Its users get the chart from the downloads.
      - if: env.REGISTRY != 'docker.io'
        run: make publish-chart IMAGE="$IMAGE"
      - if: ${{ !github.event.repository.private }}
        uses: actions/attest@v4
        with:
          subject-name: ${{ steps.name.outputs.repository }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - if: ${{ !github.event.repository.private }}
        uses: actions/attest@v4
        with: { subject-path: build/release/* }
      - if: github.event.repository.private
        run: echo '::notice::Attestation was skipped, because the repository is private.'
      - run: make publish-release TAG="$TAG"
        env:
          GH_TOKEN: ${{ github.token }}
  # Needs GitHub Pages with the source "GitHub Actions", and an environment github-pages that allows tags.
  site:
    needs: release
    # The release is complete without the site.
    continue-on-error: true
    permissions: { contents: read, pages: write, id-token: write }
    environment: { name: github-pages, url: '${{ steps.deploy.outputs.page_url }}' }
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - id: pages
        uses: actions/configure-pages@v6
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: '^26.15.1', package-manager-cache: false }
      - run: make site
        env:
          SITE_URL: ${{ steps.pages.outputs.base_url }}
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v5
        # A run keeps the artifacts of earlier attempts, and the deployment fails if two have the same name.
        with: { path: build/site, name: 'github-pages-${{ github.run_attempt }}' }
      - id: deploy
        uses: actions/deploy-pages@v5
        with: { artifact_name: 'github-pages-${{ github.run_attempt }}' }
