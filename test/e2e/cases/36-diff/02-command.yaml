# The plugin predicts from the live cluster that a misspelled backend takes the host down.
commands:
  - run: |
      k get httproute web -o yaml | sed 's/name: origin/name: orign/' |
        "${NODE:-node}" "$REPOSITORY/dist/src/kubectl-trickster.js" diff - --fail-on unreachable || echo "exit $?"
    expect: ['UNREACHABLE  http://web\.[^ ]+: no longer served[^]*exit 1']
  - run: k get httproute web -o yaml | "${NODE:-node}" "$REPOSITORY/dist/src/kubectl-trickster.js" diff - --output json
    expect: ['"findings": \[\]']
