# The gateway reads an Opaque Secret only once something refers to it.
commands:
  - run: |
      for name in first second third; do
        k create secret generic $name --from-literal=auth="$name:$(openssl passwd -apr1 secret)"
      done
