commands:
  - run: certificate wild first "*.in.$CASE.test"
