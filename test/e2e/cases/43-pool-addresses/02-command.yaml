# While its pool, its class or its only Ingress is missing, an owner's address goes to no new Gateway.
commands:
  # The Ingress class binds port 80 of its own address, which the shared address would hold.
  - run: k delete gateway edge
  - run: |
      address_of() {
        until k get "$1" -o jsonpath='{.status.addresses[*].value}{.status.loadBalancer.ingress[*].ip}' | grep 127.43; do sleep 0.3; done
      }
      restore() {
        sed "s/[$]{CASE}/$CASE/; s/[$]{NAMESPACE}/$NAMESPACE/" "$REPOSITORY"/test/e2e/cases/*-$CASE/01-apply.yaml | k apply -f -
      }
      first=$(address_of gateway/first)
      ingress=$(address_of ingress/only)
      for address in $first $ingress; do
        until kubectl -n trickster-gateway get configmap trickster-gateway-hostnames -o yaml | grep -F $address; do sleep 0.3; done
      done
      for missing in ingress/only gatewayclass/$CASE addresspool/$CASE; do
        k delete $missing --wait=false
        if [ $missing = gatewayclass/$CASE ]; then
          while k patch $missing --type merge -p '{"metadata":{"finalizers":null}}'; do sleep 0.3; done
        fi
        new=after-${missing%/*}
        k apply -f - <<YAML
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: { name: $new }
      spec: { gatewayClassName: $CASE-other, listeners: [{ name: http, protocol: HTTP, port: 8043 }] }
      YAML
        k wait gateway/$new --for condition=Accepted
        if [ $missing = addresspool/$CASE ]; then restore; fi
        address=$(address_of gateway/$new)
        [ $address != $first ]
        [ $address != $ingress ]
        restore
        [ "$(address_of gateway/first) $(address_of ingress/only)" = "$first $ingress" ]
      done
    timeout: 120
  - run: kubectl delete addresspool/$CASE ingressclass/$CASE gatewayclass/$CASE gatewayclass/$CASE-other --wait=false
