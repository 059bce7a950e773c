# The previous release, with class controls, an edited file, the narrow role and three replicas.
commands:
  - run: |
      . ../walks.sh
      copy-previous-release "$STATE/earlier"
      printed docs/guides/class-controls.md 'Define the controls' yaml | add-lines
      printed docs/guides/class-controls.md 'Apply them to one class' yaml 3 | add-lines
      printed docs/guides/narrow-role.md 'Read Secrets only in some namespaces' yaml 4 | add-lines
      kubectl create namespace shop
      printf '# configuration file\nauthenticators: { staff: { users: { alice: wonderland, bob: builder } } }\n' | add-lines
      helm install trickster-gateway "$STATE/earlier/config/chart" -n trickster-gateway --create-namespace \
        --values ~/my-gateway/values.yaml --set replicas=3,image.repository=registry.example.com/team/trickster-gateway
      # The upgrade must keep the values that the file does not name.
      rm ~/my-gateway/values.yaml
      wait_for_rollout
      # The chart's class controls also cover its IngressClass, so the public Ingress gets another one.
      sed 's/name: trickster$/name: public/' config/manager/ingress-class.yaml | kubectl create -f -
      create_site public
      expect_customized trickster-gateway-previous
    timeout: 300
  - run: in-use "http://$(address)/?cc=no-store" shop.example.com staff.example.com 403 shop
    background: traffic
