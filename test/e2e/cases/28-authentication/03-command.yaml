commands:
  # Users with passwords.
  - run: request "http://any/users" --host shop.$CASE.test --at every --status 401 --response-header 'www-authenticate=^Basic'
    retry: true
    timeout: 60
  - run: request "http://any/users" --host shop.$CASE.test --at every --status 200 --header "authorization=Basic $(printf alice:password | base64)"
    retry: true
    timeout: 30
  - run: request "http://any/users" --host shop.$CASE.test --at every --status 401 --header "authorization=Basic $(printf alice:guess | base64)"
  # Tokens, also those that are signed with a key that the issuer has just begun to use.
  - run: request "http://any/tokens" --host shop.$CASE.test --at every --status 401 --response-header 'www-authenticate=^Bearer'
  - run: |
      token() { curl -s --fail --connect-to "::$(address):" "http://shop.$CASE.test/oauth2/token?$1"; }
      read=$(token 'sub=alice&scope=read')
      request "http://any/tokens" --host shop.$CASE.test --at every --status 200 --header "authorization=Bearer $read" --header x-revision=admin --body '"revision":"alice"'
      other=$(token 'sub=alice&scope=write')
      request "http://any/tokens" --host shop.$CASE.test --at every --status 403 --header "authorization=Bearer $other"
    retry: true
    timeout: 30
  - run: curl -s --fail --connect-to "::$(address):" "http://shop.$CASE.test/oauth2/rotate"
  - run: |
      new=$(curl -s --fail --connect-to "::$(address):" "http://shop.$CASE.test/oauth2/token?sub=bob&scope=read")
      request "http://any/tokens" --host shop.$CASE.test --at every --status 200 --header "authorization=Bearer $new" --body '"revision":"bob"'
    retry: true
    timeout: 30
  # Signing in, and back to where the user wanted to go.
  - run: |
      jar=$(mktemp)
      browse() { curl -s --fail -L -b "$jar" -c "$jar" --connect-to "::$(address):" -w ' at %{url_effective}' "$1"; }
      state=$(browse "http://shop.$CASE.test/cart?a=1&b=%2F" | sed -n 's/.*name="state" value="\([^"]*\)".*/\1/p')
      browse "http://shop.$CASE.test/oauth2/authorize?user=alice&state=$state"
      rm "$jar"
    expect: ['"path":"/cart\?a=1&b=%2F"', 'at http://shop\.[^/]*/cart\?a=1&b=%2F']
    retry: true
    timeout: 30
  # What cannot be honoured is closed, and says so.
  - run: k delete secret users
  - run: request "http://any/users" --host shop.$CASE.test --at every --status 500 --header "authorization=Basic $(printf alice:password | base64)"
    retry: true
    timeout: 30
  - run: k describe ttpol users
    expect:
      ['Secret .*/users in spec.authentication.basic.usersFrom does not exist', 'Events:.*Warning.*Invalid']
    retry: true
    timeout: 30
  # For each user a key of the Secret.
  - run: k create secret generic users --from-literal='carol={SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g='
  - run: request "http://any/users" --host shop.$CASE.test --at every --status 200 --header "authorization=Basic $(printf carol:password | base64)"
    retry: true
    timeout: 30
  # Nobody gives secrets away.
  - run: k -n trickster-gateway logs -l app.kubernetes.io/name=trickster-gateway --tail=-1
    reject: ['W6ph5Mm5Pz8', 'YWxpY2U6', 'eyJhbGci']
