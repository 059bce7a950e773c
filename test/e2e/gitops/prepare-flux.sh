#!/bin/sh
exec "$(dirname "$0")/../../../../hack/addons/build-flux.sh"
