commands:
  # Neither memory nor Redis gives the old page back.
  - run: |
      old=$(grep -o '"served":[0-9]*[,}]' ${STATE}/e2e-shared-page | sort -u)
      request "http://any/page?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --status 200 >${STATE}/e2e-shared-page
      ! grep -F "$old" ${STATE}/e2e-shared-page
  # Without Redis there are fewer hits, and nothing else is different.
  - run: |
      k scale deployment/redis --replicas=0
      k wait --for=delete pod -l app=redis --timeout=30s
  - run: request "http://any/later?cc=max-age=600" --host shop.$CASE.test --at every --status 200
  - run: request "http://any/later?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
  - run: configure
    timeout: 140
