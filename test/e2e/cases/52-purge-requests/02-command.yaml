# Each replica has a cache of its own. A PURGE or BAN that one of them receives reaches both.
commands:
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
  - run: request "http://any/tagged?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
  - run: request "http://any/other?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
    retry: true
    timeout: 30
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --method PURGE --at leader --status 200
  - run: request "http://any/page?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=kmiss'
  - run: request "http://any/tagged?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
  - run: request http://any/ --host shop.$CASE.test --method BAN --header Cache-Tags=product-7 --at leader --status 200
  - run: request "http://any/tagged?cc=max-age=600&set=Cache-Tag:product-7" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=kmiss'
  - run: request "http://any/other?cc=max-age=600" --host shop.$CASE.test --at every --response-header 'x-trickster-result=status=hit'
