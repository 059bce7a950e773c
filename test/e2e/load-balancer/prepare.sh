#!/bin/sh
for program in iptables conntrack; do
  command -v $program >/dev/null || { echo "kube-proxy needs $program"; exit 77; }
done
