#!/bin/sh
exec "$(dirname "$0")/../30-ingress-nginx-kustomize/prepare.sh"
