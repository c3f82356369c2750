# Width, nesting and complexity, for every line of Go that was written after this file, in whichever package.
# .golangci.yml holds the same limits for whole packages that keep them already. `make lint` runs both.
version: "2"
run:
  timeout: 15m
  relative-path-mode: gomod
linters:
  default: none
  enable: [lll, gocognit, nestif]
  settings:
    lll:
      line-length: 120
      tab-width: 4
    gocognit:
      min-complexity: 20
    nestif:
      min-complexity: 5
  exclusions:
    generated: strict
    rules:
      # The text of a message or of a field's description stays in one piece, so that it can be searched for.
      - linters: [lll]
        source: '^[^"]*("[^"]*"[^"]*)*"[^"]{40,}"'
      # A field's tag cannot be broken.
      - linters: [lll]
        source: '`[a-z]+:".*"`$'
