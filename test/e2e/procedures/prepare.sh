#!/bin/sh
# Builds what the cases of this suite need.
set -eu
cd "$(dirname "$0")/../../.."
hack/addons/build-keda.sh
test/e2e/upgrade/prepare.sh
