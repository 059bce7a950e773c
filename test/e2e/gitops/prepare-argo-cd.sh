#!/bin/sh
# Installs Argo CD, and copies its CRDs from its Go module to build/argo-cd.
set -eu
cd "$(dirname "$0")/../../../.."
if ! command -v micromamba >/dev/null; then
  echo "Argo CD is installed from conda-forge, which needs micromamba"
  exit 77
fi
hack/install-tool.sh kustomize
version=$("$(hack/install-tool.sh argocd)" version --client --short | grep -oE '[0-9]+\.[0-9]+\.[0-9]+')
module=$( (cd / && go mod download -json "github.com/argoproj/argo-cd/v3@v$version") | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')
mkdir -p build/argo-cd
cp --no-preserve=mode "${module:?cannot download Argo CD}"/manifests/crds/app[lp]*-crd.yaml build/argo-cd/
