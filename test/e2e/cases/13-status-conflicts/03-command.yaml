commands:
  - run: |
      routes=httproutes,grpcroutes,tlsroutes,tcproutes,udproutes
      for i in $(seq 15); do
        kubectl annotate gatewayclass $CASE-contested count=$i --overwrite >/dev/null
        k annotate gateways,listenersets,$routes,backendtlspolicies,tcpol --all count=$i --overwrite >/dev/null
      done
    timeout: 120
  # Each kind changes and is written again before the product's status can arrive, which makes the product read it again.
  - run: |
      api=/apis/gateway.networking.k8s.io/v1
      objects=$api/namespaces/$NAMESPACE
      contest $api/gatewayclasses/$CASE-contested /spec/description '"contested"'
      contest $objects/gateways/many /spec/infrastructure/labels/contested '"yes"'
      contest $objects/listenersets/more /spec/listeners/0/hostname "\"moved.$CASE.test\""
      contest $objects/backendtlspolicies/backend /spec/validation/hostname '"other.test"'
      contest /apis/trickstercache.org/v1alpha1/namespaces/$NAMESPACE/trickstercachepolicies/contested /spec/handler '"proxy"'
      for route in httproutes/more grpcroutes/grpc tlsroutes/tls tcproutes/tcp udproutes/udp; do
        contest $objects/$route /spec/rules/0/backendRefs/0/weight 7
      done
    timeout: 240
  - run: asked get gatewayclasses gateways listenersets httproutes grpcroutes tlsroutes tcproutes udproutes backendtlspolicies trickstercachepolicies
    retry: true
  - run: k patch httproute contested --type merge -p '{"spec":{"hostnames":["won.'$CASE'.test"]}}'
  - run: for i in $(seq 20); do k annotate httproute/contested gateway/edge count=x$i --overwrite >/dev/null; done
    timeout: 60
  - run: fault clear
