#!/bin/sh
# Copies the chart of ingress-nginx, which this repository does not include, to build/charts.
set -eu
cd "$(dirname "$0")/../../../.."
chart=${INGRESS_NGINX_CHART-../shared/suites/ingress-nginx-chart}
if [ -z "${INGRESS_NGINX_CHART:-}" ] && [ ! -d "$chart" ]; then
  echo "set INGRESS_NGINX_CHART to the directory charts/ingress-nginx of a checkout of ingress-nginx"
  exit 77
fi
rm -rf build/charts/ingress-nginx
mkdir -p build/charts/ingress-nginx
cp -R --no-preserve=mode "$chart/" build/charts/ingress-nginx/ingress-nginx
