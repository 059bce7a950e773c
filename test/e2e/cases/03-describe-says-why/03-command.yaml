commands:
  - run: k describe httproute ghost
    expect: ['BackendNotFound', 'Events:.*Warning']
    retry: true
    timeout: 15
  - run: k describe httproute wrong-host
    expect: ['NoMatchingListenerHostname', 'Events:.*Warning']
    retry: true
    timeout: 15
  - run: k describe gateway no-certificate
    expect: ['InvalidCertificateRef', 'Events:.*Warning.*missing']
    retry: true
    timeout: 15
  - run: k describe tricksterCachePolicy aimless
    expect: ['TargetNotFound', 'Events:.*Warning.*TargetNotFound']
    retry: true
    timeout: 15
  - run: k describe httproute wrong-letter
    expect: ['Events:.*Warning.*did you mean .*/edge']
    retry: true
    timeout: 15
  - run: k get tricksterCachePolicy aimless
    expect: ['KIND +TARGET +HANDLER +PROVIDER +CACHE +EFFECTIVE', 'HTTPRoute +nobody +proxycache +False']
  # A missing Service is the gateway's own error, for its route only.
  - run: request "http://$(address)/" --host ghost.$CASE.test --at leader --status 500
  - run: k create service clusterip ghost --tcp=80:8080 && k set selector service ghost app=origin
  - run: request "http://$(address)/" --host ghost.$CASE.test --status 200
    retry: true
    timeout: 10
  # What has healed is said once, as Normal.
  - run: k describe httproute ghost
    expect: ['Normal']
    reject: ['BackendNotFound.*Events:']
    retry: true
    timeout: 15
  # The same again is counted, not told anew.
  - run: k delete service ghost
  - run: k get events -o jsonpath='{.items[?(@.reason=="ServiceNotFound")].count}'
    expect: ['2']
    retry: true
    timeout: 15
