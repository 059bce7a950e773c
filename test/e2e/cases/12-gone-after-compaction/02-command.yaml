# The product resumes its watches at a point that the API server has forgotten: 410 Gone, and it has to list again.
# What was deleted meanwhile is told by no event.
commands:
  - run: request "http://$(address)/" --host leaving.$CASE.test --status 200
    retry: true
    timeout: 15
  - run: request "http://$(address)/" --host staying.$CASE.test --at every --status 200
    retry: true
    timeout: 15
  - run: address >${STATE}/e2e-address
  - run: load "http://$(cat ${STATE}/e2e-address)/" --host staying.$CASE.test --rate 20
    background: load
  - run: fault cut
  - run: k patch httproute moving --type merge -p '{"spec":{"hostnames":["after.'$CASE'.test"]}}'
  - run: k delete httproute leaving
  - run: for i in $(seq 20); do k annotate httproute moving count=$i --overwrite; done
  - run: fault compact
    timeout: 300
  - run: fault clear
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host after.$CASE.test --status 200
    retry: true
    timeout: 60
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host leaving.$CASE.test --status 404
    retry: true
    timeout: 10
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host before.$CASE.test --status 404
    retry: true
    timeout: 10
  - run: stop load
  # Watches live on after that.
  - run: k patch httproute moving --type merge -p '{"spec":{"hostnames":["later.'$CASE'.test"]}}'
  - run: request "http://$(cat ${STATE}/e2e-address)/" --host later.$CASE.test --status 200
    retry: true
    timeout: 10
