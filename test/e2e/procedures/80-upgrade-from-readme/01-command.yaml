# The README's installation of the previous release, with its cache policy. One more host is closed to the clients.
commands:
  - run: . ../changelog.sh; install_by_readme; runs_image trickster-gateway-previous
    timeout: 300
  - run: |
      . ../changelog.sh
      kubectl -n shop create ingress staff --class trickster --rule 'staff.example.com/*=shop:80'
      kubectl -n shop apply -f - <<YAML
      apiVersion: trickstercache.org/v1alpha1
      kind: TricksterTrafficPolicy
      metadata: { name: staff }
      spec: { targetRefs: [{ kind: Ingress, name: staff }], ipACL: { allow: [192.0.2.0/24] } }
      YAML
      eventually request http://any/ --host staff.example.com --at every --status 403
      eventually save_address new trickster-gateway trickster-gateway
    timeout: 120
  - {
      run: 'load "http://$(cat $STATE/new)/cached/hello" --host shop.example.com --rate 20 --minutes 60',
      background: cached,
    }
  - {
      run: 'load "http://$(cat $STATE/new)/cart" --host shop.example.com --rate 20 --minutes 60',
      background: proxied,
    }
  - run: load "http://$(cat $STATE/new)/" --host staff.example.com --rate 10 --expect 403 --minutes 60
    background: denied
  - run: load "http://$(cat $STATE/new)/" --host other.example.com --rate 10 --expect 404 --minutes 60
    background: unknown
  # The changelog asks for a folder if there is none.
  - { run: . ../changelog.sh; new-folder; upgrade, timeout: 400 }
  - run: request http://any/cached/hello --host shop.example.com --at every --response-header x-trickster-result=status=hit
    retry: true
  - { run: . ../changelog.sh; roll_back_gateway, timeout: 400 }
  - run: request http://any/cached/hello --host shop.example.com --at every --response-header x-trickster-result=status=hit
    retry: true
  - run: stop cached
  - run: stop proxied
  - run: stop denied
  - run: stop unknown
