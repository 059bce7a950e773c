commands:
  # Every replica reaches the provider and protects the shop.
  - run: request "http://any/jwks" --host login.$CASE.test --at every --status 200
    retry: true
    timeout: 60
  - run: request "http://any/" --host shop.$CASE.test --at every --status 401
    retry: true
    timeout: 30
  - run: request "http://any/" --host shop.$CASE.test --at every --header accept=text/html --status 302 --response-header "location=^http://login.$CASE.test/auth.*code_challenge="
    retry: true
    timeout: 30
  # One browser logs in through the first replica, then uses the session and logs out through the second.
  - run: |
      set -eu
      first=$(replicas | sed -n 1p)
      second=$(replicas | sed -n 2p)
      test -n "$second"
      jar=$(mktemp)
      trap 'rm "$jar"' EXIT
      shop="http://shop.$CASE.test"
      send() { curl -sS -b "$jar" -c "$jar" --connect-to "::$1:" "${@:2}"; }
      browse() { send "$@" -L --fail-with-body -H 'Accept: text/html'; }

      form=$(browse "$first" "$shop/cart?a=1&b=%2F" -o /dev/null -w '%{url_effective}')
      echo "login: $(browse "$first" "$form" -d login=alice)"
      echo "other replica: $(send "$second" "$shop/orders" -H 'X-Revision: admin')"

      # In two steps: curl can keep a cookie that was removed by a redirect that it follows.
      end_session=$(send "$second" "$shop/oauth2/logout" -o /dev/null -w '%{redirect_url}')
      xsrf=$(browse "$second" "$end_session" | sed -n 's/.*name="xsrf" value="\([^"]*\)".*/\1/p')
      browse "$second" "http://login.$CASE.test/session/end/confirm" -d "xsrf=$xsrf&logout=yes" -o /dev/null
      for replica in "$first" "$second"; do
        send "$replica" "$shop/orders" -o /dev/null -w 'after logout: %{http_code}\n'
      done
      # The provider's session has ended too, so it asks for the name again.
      echo "next visit: $(browse "$first" "$shop/orders")"
    expect:
      - 'login: [^\n]*"path":"/cart\?a=1&b=%2F"[^\n]*"revision":"alice"'
      - 'other replica: [^\n]*"path":"/orders"[^\n]*"revision":"alice"'
      - 'after logout: 401\nafter logout: 401'
      - 'next visit: <form[^\n]*name="login"'
  # The logs contain neither the client secret nor a token.
  - run: k -n trickster-gateway logs -l app.kubernetes.io/name=trickster-gateway --tail=-1
    reject: ['secret-of-the-shop', 'eyJhbGci']
