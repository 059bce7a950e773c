# Each replica has a cache of its own: both have both pages.
commands:
  - run: request "http://any/page?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
  - run: request "http://any/other?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
