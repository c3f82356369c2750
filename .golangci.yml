version: "2"
run:
  timeout: 15m
linters:
  default: none
  enable:
    - errcheck
    - govet
    - staticcheck
    - unused
    - ineffassign
    - unconvert
    - revive
    - usetesting
    - errorlint
    - bodyclose
    - misspell
    - sloglint
    - depguard
    - nolintlint
    - lll
    - gocognit
    - nestif
  settings:
    lll:
      line-length: 120
      tab-width: 4
    gocognit:
      min-complexity: 20
    nestif:
      min-complexity: 5
    nolintlint:
      require-explanation: true
      require-specific: true
    sloglint:
      no-global: all
      static-msg: true
      msg-style: lowercased
    errcheck:
      exclude-functions:
        # Writing to a hash, a buffer or a builder cannot fail.
        - (hash.Hash).Write
    depguard:
      rules:
        main:
          deny:
            - pkg: math/rand$
              desc: math/rand/v2 is the maintained one
            - pkg: io/ioutil
              desc: deprecated
            - pkg: github.com/pkg/errors
              desc: wrap with %w
        edge:
          files: ["${config-path}/edge/*.go", "${config-path}/edge/**/*.go", "!$test"]
          deny:
            - pkg: suodi/wasm/rules
              desc: an edge runs compiled rules and must not link the compiler
            - pkg: suodi/raftstore
              desc: an edge has no state but its copy of the feed
            - pkg: suodi/control/state
              desc: an edge knows the feed, not how the control plane keeps its state
            - pkg: suodi/control/api
              desc: an edge has no admin API
  exclusions:
    generated: strict
    rules:
      # A test may compare with == what it has just made itself.
      - path: _test\.go
        linters: [errorlint]
      # Width, nesting and complexity hold in the packages that were written or rewritten with them in mind.
      # Elsewhere .ci/lint-new.yml holds them for new lines.
      - linters: [lll, gocognit, nestif]
        path-except: "^(\
          control/api|\
          control/api/endpoint|\
          control/feature/campaigns|\
          control/feature/campaigns/evaluator|\
          control/feature/campaigns/schedule|\
          control/feature/customers|\
          control/feature/customers/orderfile|\
          control/feature/customers/orders|\
          control/feature/domains|\
          control/feature/domains/certstatus|\
          control/feature/domains/domainfile|\
          control/feature/filters|\
          control/feature/filters/namedlist|\
          control/feature/filters/vetting|\
          control/feature/fleet|\
          control/feature/groups|\
          control/feature/groups/care|\
          control/feature/groups/groupcode|\
          control/feature/groups/livecode|\
          control/feature/groups/posting|\
          control/feature/kits|\
          control/feature/kits/kituse|\
          control/feature/links|\
          control/feature/links/guest|\
          control/feature/links/linkhistory|\
          control/feature/links/listing|\
          control/feature/links/newlink|\
          control/feature/partners|\
          control/feature/partners/commission|\
          control/feature/people|\
          control/feature/people/account|\
          control/feature/stats|\
          control/feature/stats/question|\
          control/feature/transfer|\
          control/feature/transfer/oldservice|\
          control/feature/webhooks|\
          control/feature/webhooks/eventlog|\
          control/lib/repeat|\
          control/manual|\
          control/protocol/feed/explain|\
          edge/answer|\
          edge/click|\
          edge/lease|\
          edge/lease/leasetest|\
          edge/rate|\
          edge/replica\
          )/[^/]*$"
      # The API's tests are older than that.
      - linters: [lll, gocognit, nestif]
        path: ^control/api/[^/]*_test\.go$
      # The text of a message or of a field's description stays in one piece, so that it can be searched for.
      - linters: [lll]
        source: '^[^"]*("[^"]*"[^"]*)*"[^"]{40,}"'
      # A field's tag cannot be broken.
      - linters: [lll]
        source: '`[a-z]+:".*"`$'
formatters:
  enable: [gofumpt, gci]
  settings:
    gofumpt:
      module-path: suodi
    gci:
      sections: [standard, default, prefix(suodi)]
