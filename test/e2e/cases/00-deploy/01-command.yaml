# The first installation uses the single file of a release; 03 then applies config/default over it.
commands:
  - run: kubectl apply -f "$REPOSITORY/build/release/install.yaml"
    retry: true
    timeout: 60
