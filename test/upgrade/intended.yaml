# The intended differences from the previous release. Empty this list after a release.
#
# `site`, `request` (optional) and `change` are regular expressions for the parts of a reported line:
#   FAIL site | request | change
# `validate` (optional) must match what `trickster-gateway validate` prints about the site's route.
# `corrects` states the wrong result of the previous release, or the upgrade step that announces the difference.

- site: ''
  change: '^status: \d+ -> 500$'
  validate: 'ImplicitStepOrder.*may run before or after'
  corrects: An edit without a phase is Late, so a rule fails closed where that could be unsafe.

# The next three only refuse more, and `validate` does not report them.
- site: ^order
  change: '^status: (401|403|429) -> (403|429)$'
  corrects: Lists and limits run before the logins of other policies, and in one order.

- site: ^order .*limit\b.* (password|service)@|^order .*(password|service)@.*limit\b
  change: '^status: 200 -> 429$'
  corrects: A limit also counts the requests that the login of another policy rejects.

- site: ^order .*snippet-page\S*@(Gateway|ListenerSet)
  change: '^status: 200 -> (401|403|429)$'
  corrects: A snippet waits for the built-in checks of less trusted owners, whichever of their policies is newer.

- site: ^order .*snippet-bob
  change: '^status: 200 -> 403$'
  validate: because its policy is newer
  corrects: A snippet did not see the verified user if another snippet of its namespace preceded the login.

- site: ^order .*deny-bob
  change: '^status: 200 -> 403$'
  validate: checks the verified value
  corrects: A header list that names an identity header follows its login.

- site: ^order
  change: '^(proxy-status|status: 40[13] -> 40[13])'
  validate: A client must pass both in this order
  corrects: The logins of one owner run in the order of their methods.

- site: ^order .*snippet-\S+@(Gateway|ListenerSet)|^order .*proxy-\S+@(Gateway|ListenerSet)
  change: ''
  validate: is not a verified user|its own responses need no such check
  corrects: A snippet waits only for the built-in checks that directly follow its turn.

- site: ^order class-rule
  change: ''
  validate: runs request rule \S+ before
  corrects: The class's edits precede the rule's modifiers, ExternalAuth and every Late rewrite.

- site: ''
  change: '^(backend|status: (200|403) -> (200|403)$)'
  validate: so it has the last word|if the filter relies on that edit|which can override it|Both are Late
  corrects: Late rewrites follow the last step that can refuse.

- site: ^steps limit-by-user backend-login$
  request: escaped path
  change: '^status: 200 -> 500$'
  validate: IdentityNotAvailable
  corrects: An escaped path fails like the plain one if a limit counts by the identity from a backendRef's ExternalAuth.

- site: rewriter-tag.* login .*(listed-|read-user)
  change: '^status: 500 -> '
  validate: if the filter relies on that edit
  corrects: A rewrite of headers that ExternalAuth does not use needs no phase beside an ExtensionRef.
