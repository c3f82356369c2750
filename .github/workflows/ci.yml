name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    name: ${{ matrix.stages }}
    strategy:
      fail-fast: false
      matrix:
        stages: [race, plain, sample browser, lint]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The tests install Debian's packages, and make network namespaces and loop mounts as root.
    container:
      image: golang:1-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The linters tell new lines from old ones by the history.
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2 # for Traefik and Helm
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      # Each job compiles with other flags, so each has its own cache, and begins with the newest one that it left.
      - uses: actions/cache@v4
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/golangci-lint
            ~/.npm
          key: ${{ matrix.stages }}-${{ hashFiles('go.sum', '.tools/go.sum') }}-${{ github.sha }}
          restore-keys: ${{ matrix.stages }}-${{ hashFiles('go.sum', '.tools/go.sum') }}-
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: go clean -testcache # Results would come from the cache, too.
      - run: .ci/run ${{ matrix.stages }}
