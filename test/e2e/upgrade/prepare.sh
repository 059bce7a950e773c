#!/bin/sh
# Builds the previous release from git history into build/previous-release, with its own dependencies and Node.js.
set -eu
commit=b01d2ba536a2069de8e4c5f414c32a6396dfe9ae # 0.4.2
cd "$(dirname "$0")/../../.."
out=build/previous-release
[ "$(cat "$out/commit" 2>/dev/null)" = "$commit" ] && exit 0
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "The upgrade test builds commit $commit, which this clone does not have. In a shallow clone, run: git fetch --unshallow"
  exit 77
fi
rm -rf "$out"
mkdir -p "$out"
git archive "$commit" | tar -x -C "$out"
make -C "$out" build
echo "$commit" >"$out/commit"
