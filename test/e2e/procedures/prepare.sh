#!/bin/sh
# Builds what the cases of this suite need.
set -eu
cd "$(dirname "$0")/../../.."
test/e2e/upgrade/prepare.sh
