commands:
  - run: request "http://any/" --host shop.$CASE.test --at every --status 401
    retry: true
  - { run: 'load "http://$(address)/" --host shop.$CASE.test --rate 100 --expect 401', background: anonymous }
  - { run: 'load "http://$(address)/public" --host shop.$CASE.test --rate 20', background: public }
  - run: origin-served /public 20
  # A slow API server lengthens the time between the reference and the first read.
  - run: fault delay by=100ms
  - run: |
      for name in second third; do
        k patch trickstertrafficpolicy members --type merge -p '{"spec": {"authentication": {"basic": {"usersFrom": {"name": "'$name'"}}}}}'
        until request "http://any/" --host shop.$CASE.test --at every --status 200 \
          --header "authorization=Basic $(printf $name:secret | base64)"; do sleep 0.2; done
      done
  - run: fault clear
  - run: stop anonymous
  - run: stop public
  - run: k get events --field-selector type=Warning
    reject: [Secret]
  - run: kubectl trickster status -n $NAMESPACE
    expect: ['ok  HTTPRoute \S+/shop']
    reject: [canary]
    retry: true
