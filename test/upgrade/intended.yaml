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

- site: ^order
  change: '^status: \d+ -> 500$'
  validate: 'ImplicitStepOrder.*before the login of a less trusted owner'
  corrects: A rule fails closed if a more trusted snippet reads an identity before its login.

- site: ^order
  change: '^status: (200|401|403|429) -> (401|403|429)$'
  validate: the requests that it refuses get its status
  corrects: Lists and limits precede the logins of other policies, and a snippet waits for less trusted built-in checks.

- site: ^order .*snippet-bob
  change: '^status: 200 -> 403$'
  validate: is the verified user
  corrects: A snippet did not see the verified user if another snippet of its namespace preceded the login.

- site: ^order .*deny-bob
  change: '^status: 200 -> 403$'
  validate: checks the verified value
  corrects: A header list checks an identity header after its login too.

- site: ^order
  change: '^(proxy-status|status: 40[13] -> 40[13])'
  validate: A client must pass both in this order
  corrects: The logins of one owner run in the order of their methods.

- site: ^order .*snippet-\S+@(Gateway|ListenerSet)|^order .*proxy-\S+@(Gateway|ListenerSet)
  change: ''
  validate: 'warning: .*(is not a verified user|its own responses need no such check)'
  corrects: A snippet waits only for the built-in checks that directly follow its turn.

- site: ^order class-rule
  change: ''
  validate: 'warning: .*runs request rule \S+ before'
  corrects: The class's edits precede the rule's modifiers, ExternalAuth and every Late rewrite.

- site: ''
  change: '^(backend|status: (200|403) -> (200|403)$)'
  validate: 'warning: .*(so it has the last word|if the filter relies on that edit|can override|can reverse that order)'
  corrects: Late rewrites follow the last step that can refuse.

- site: ^steps limit-by-user backend-login$
  request: escaped path
  change: '^status: 200 -> 500$'
  validate: IdentityNotAvailable
  corrects: An escaped path fails like the plain one if a limit counts by the identity from a backendRef's ExternalAuth.
