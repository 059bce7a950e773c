commands:
  - run: |
      k get httproute shared -o json | node -e '
        const route = JSON.parse(require("fs").readFileSync(0, "utf8"));
        console.log(JSON.stringify(route.status.parents.filter((p) => p.controllerName === "example.net/other")))' >${STATE}/e2e-foreign
      leader >${STATE}/e2e-leader
  # Without a word of goodbye: the others have to wait until the Lease is out.
  - run: load "http://$(address)/" --host shared.$CASE.test --rate 50 --max-failures 1000000
    background: load
  - run: kubectl -n trickster-gateway delete pod "$(cat ${STATE}/e2e-leader)" --grace-period=0 --force
  - run: '[ "$(leader)" != "$(cat ${STATE}/e2e-leader)" ]'
    retry: true
    timeout: 60
  - run: stop load
