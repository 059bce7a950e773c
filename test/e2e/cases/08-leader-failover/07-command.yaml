commands:
  # Not a byte of the other controller's entry has changed.
  - run: |
      k get httproute shared -o json | node -e '
        const route = JSON.parse(require("fs").readFileSync(0, "utf8"));
        console.log(JSON.stringify(route.status.parents.filter((p) => p.controllerName === "example.net/other")))' | diff ${STATE}/e2e-foreign -
  # Nothing is said about a Gateway of another class, and no entry of ours is left when our parent goes.
  - run: k get gateway other -o jsonpath='{.status.conditions[*].message}' | grep -qv trickster
  - run: k patch httproute shared --type merge -p '{"spec":{"parentRefs":[{"name":"other"}]}}'
  - run: |
      k get httproute shared -o jsonpath='{.status.parents[*].controllerName}' | grep -x example.net/other
    retry: true
    timeout: 15
  - run: kubectl delete gatewayclass $CASE-other --wait=false
  - run: kubectl -n trickster-gateway rollout status deployment/trickster-gateway --timeout=60s
    timeout: 70
