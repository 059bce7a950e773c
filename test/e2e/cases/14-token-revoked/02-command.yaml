# The product's token is refused for a while; then its file holds a new one.
commands:
  - run: request "http://$(address)/" --host before.$CASE.test --at every --status 200
    retry: true
    timeout: 15
  - run: address >${STATE}/e2e-address
  - run: load "http://$(cat ${STATE}/e2e-address)/" --host before.$CASE.test --rate 20
    background: load
  - run: fault revoke-token namespace=trickster-gateway account=trickster-gateway renew-after=10s
  - run: fault drop-watches
  - run: sleep 15
  - run: stop load
  - run: k patch httproute shop --type merge -p '{"spec":{"hostnames":["after.'$CASE'.test"]}}'
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host after.$CASE.test --status 200
    retry: true
    timeout: 90
    # The token file is read again within a minute.
