commands:
  - run: request "http://any/" --host shop.in.$CASE.test --at every --status 200
    retry: true
    timeout: 30
  - run: request "https://any/" --host shop.in.$CASE.test --at leader --status 200 --subject first
  - run: request "http://any/x?cc=max-age=60" --host shop.in.$CASE.test --at leader --response-header 'x-trickster-result=status=kmiss'
  - run: request "http://any/x?cc=max-age=60" --host shop.in.$CASE.test --at leader --response-header 'x-trickster-result=status=hit'
  - run: request "http://any/gone" --host shop.in.$CASE.test --at leader --status 500
  - run: k describe ingress shop
    expect: ['spec.rules\[0\].http.paths\[1\].backend: Service e2e-ingress/gone does not exist']
    retry: true
    timeout: 30
  - run: request "http://any/" --host beside.$CASE.test --at leader --status 200
