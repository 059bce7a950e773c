commands:
  - run: |
      routes=httproutes,grpcroutes,tlsroutes,tcproutes,udproutes
      for i in $(seq 15); do
        kubectl annotate gatewayclass $CASE-contested count=$i --overwrite >/dev/null
        k annotate gateways,listenersets,$routes,backendtlspolicies,tcpol --all count=$i --overwrite >/dev/null
      done
    timeout: 120
  # Each kind changes and is written again before the product's status can arrive, until that has made it read each again.
  - run: |
      contest() {
        k patch "$1" "$2" --type json -p "$3" >/dev/null
        for i in $(seq 10); do k annotate "$1" "$2" count=y$i --overwrite >/dev/null; done
      }
      backend='[{"op":"replace","path":"/spec/rules/0/backendRefs/0/weight","value":'$((RANDOM % 900 + 1))'}]'
      contest gatewayclass $CASE-contested '[{"op":"add","path":"/spec/description","value":"contested '$RANDOM'"}]' &
      contest gateway many '[{"op":"add","path":"/spec/infrastructure/labels/contested","value":"y'$RANDOM'"}]' &
      contest listenerset more '[{"op":"replace","path":"/spec/listeners/0/hostname","value":"most'$RANDOM'.'$CASE'.test"}]' &
      contest backendtlspolicy backend '[{"op":"replace","path":"/spec/validation/hostname","value":"other'$RANDOM'.test"}]' &
      wait
      for handler in proxy proxycache; do
        contest tcpol contested '[{"op":"replace","path":"/spec/handler","value":"'$handler'"}]'
      done
      for route in httproute/more grpcroute/grpc tlsroute/tls tcproute/tcp udproute/udp; do
        contest ${route%/*} ${route#*/} "$backend" &
      done
      wait
      asked get gatewayclasses gateways listenersets httproutes grpcroutes tlsroutes tcproutes udproutes backendtlspolicies tricksterCachePolicies
    retry: true
    timeout: 240
  - run: k patch httproute contested --type merge -p '{"spec":{"hostnames":["won.'$CASE'.test"]}}'
  - run: for i in $(seq 20); do k annotate httproute/contested gateway/edge count=x$i --overwrite >/dev/null; done
    timeout: 60
  - run: fault clear
