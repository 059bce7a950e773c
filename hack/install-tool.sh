#!/usr/bin/env bash
# install-tool.sh helm3|helm4|actionlint|traefik|kubeconform|kube-scheduler…: installs each tool into build/tools once, and prints its path.
# conda-forge's build takes seconds. Without one, or without micromamba, Go compiles the tool, which takes minutes.
set -euo pipefail
tools=$(cd "$(dirname "$0")/.." && pwd)/build/tools

for tool; do
  case $tool in
    helm3) version=3.19.0 package=kubernetes-helm module=helm.sh/helm/v3/cmd/helm ;;
    helm4) version=4.2.0 package=kubernetes-helm module=helm.sh/helm/v4/cmd/helm ;;
    actionlint) version=1.7.12 package=actionlint module=github.com/rhysd/actionlint/cmd/actionlint ;;
    traefik) version=3.7.1 package=traefik module=github.com/traefik/traefik/v3/cmd/traefik ;;
    kubeconform) version=0.7.0 package= module=github.com/yannh/kubeconform/cmd/kubeconform ;;
    kube-scheduler) version=1.34.3 package=kubernetes-server module=k8s.io/kubernetes/cmd/kube-scheduler ;;
    argocd) version=3.4.3 package=argocd-cli module=github.com/argoproj/argo-cd/v3/cmd/argocd ;;
    kustomize) version=5.8.1 package=kustomize module=sigs.k8s.io/kustomize/kustomize ;;
    *) echo "unknown tool: $tool" >&2; exit 2 ;;
  esac
  prefix=$tools/$tool-$version
  program=$prefix/bin/${module##*/}
  if [ ! -x "$program" ]; then
    if [ -n "$package" ] && command -v micromamba >/dev/null; then
      micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "$package=$version" >&2
    elif [[ $tool =~ ^(traefik|kube-scheduler|argocd|kustomize)$ ]]; then
      # `go install` refuses the replace directives in their go.mod, or gives the program another name.
      echo "$tool is installed from conda-forge, which needs micromamba" >&2
      exit 1
    else
      GOBIN=$prefix/bin go install "$module@v$version" >&2
    fi
  fi
  echo "$program"
done
