# The first installation uses the single file of a release; 03 then applies config/default over it.
commands:
  - run: |
      cd "$REPOSITORY"
      eval "$(printed docs/getting-started/install.md 'Install from a release' | grep -v '^make release')"
    retry: true
    timeout: 60
