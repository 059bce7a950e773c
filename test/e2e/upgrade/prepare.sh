#!/bin/sh
# Builds the previous release from git history into build/previous-release, with its own dependencies and Node.js.
# `prepare.sh COMMIT DIRECTORY` builds another release.
set -eu
commit=${1:-864b6fc83b4e6be101461167b3c9c147ad4f84a2} # 0.14.0
cd "$(dirname "$0")/../../.."
out=${2:-build/previous-release}
[ "$(cat "$out/commit" 2>/dev/null)" = "$commit" ] && exit 0
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "This test builds commit $commit, which this clone does not have. In a shallow clone, run: git fetch --unshallow"
  exit 77
fi
rm -rf "$out"
mkdir -p "$out"
git archive "$commit" | tar -x -C "$out"
make -C "$out" build
echo "$commit" >"$out/commit"
