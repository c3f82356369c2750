# `make help` lists what there is. README.md says when to use it.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
# .ci/deps puts there what the machine lacks, or has too old.
export PATH := $(CURDIR)/.tools/go/bin:$(CURDIR)/.tools/helm/bin:$(PATH)
.PHONY: help deps build worker install package release try-install run test test-all test-unit test-cluster test-budget test-browser screenshots guests generate lint check bench chaos pgo fuzz compare clean

TOOL := go tool -modfile=$(CURDIR)/.tools/go.mod
LINT = CGO_ENABLED=0 GOFLAGS="$$(go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false" $(TOOL) golangci-lint run
FUZZTIME ?= 30s
BENCHTIME ?= 1s
CHAOS ?= 1m
COUNT ?= 5
TIER ?= short
LINTED ?= ./...
PREFIX ?= /usr/local

help: ## list these targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-12s %s\n", $$1, $$2}'

deps: ## install what building and testing need (apt-get when root on Debian)
	@./.ci/deps

SERVERS := ./control/cmd/suodi ./edge/cmd/suodi-edge

build: ## build bin/suodi, bin/suodi-edge and bin/suodi-bench
	@./.ci/deps build
	@./.ci/console
	@./.ci/build $(SERVERS) ./bench/cmd/suodi-bench

worker: ## build bin/suodi-edge.wasm, the edge for Cloudflare Workers and Node
	@./.ci/deps build
	@./.ci/worker bin/suodi-edge.wasm

install: build ## install the programs below PREFIX (and DESTDIR), with man pages, completion and systemd units
	@.package/install '$(PREFIX)' '$(DESTDIR)'

try-install: ## try what make package wrote on a bare Debian, as root: install, HTTPS, kill -9, upgrade under load
	@.package/try-install

package: build ## write a package, an archive and a container image for this system to dist/
	@.package/build

release: build ## write them for every system, with checksums and a software bill of materials
	@.package/build release

run: ## build a control plane and an edge, and run them on this machine
	@./.ci/deps build
	@./.ci/console
	@./.ci/build $(SERVERS)
	@exec bin/suodi dev $(ARGS)

test: ## check in minutes that everything works: unit tests, a cluster, the console, the README's session
	@./.ci/deps test
	@$(MAKE) --no-print-directory build
	.ci/tier $(TIER)

test-all: ## run every test: with the race detector where it can find something, and in a browser
	@./.ci/deps test-all
	@./.ci/console
	.ci/stage race .ci/tier race
	.ci/stage plain .ci/tier plain
	@.ci/stage browser $(MAKE) --no-print-directory test-browser

test-unit: ## run the tests that start nothing, in parallel, with the race detector
	@./.ci/deps test-all
	.ci/tier unit

test-cluster: ## run the tests that start nodes and processes, with the race detector
	@./.ci/deps test-all
	.ci/tier cluster

test-budget: ## run the tests that measure allocations, fuel and speed
	@./.ci/deps test-all
	.ci/tier budget

test-browser: build ## run the journeys through the console, in Chromium
	@./.ci/deps test
	.ci/tier browser

screenshots: build ## make the README's pictures of the console, in both languages
	@./.ci/deps pictures
	SUODI_PICTURES=$(CURDIR)/control/console/pictures .ci/tier browser -run '^TestBrowserPictures$$'

guests: deps ## build the example filters in C, Rust, AssemblyScript and Go into bin/guests
	go run ./wasm/guest/build bin/guests

generate: deps ## regenerate the generated files
	go generate ./...

lint: deps ## run the linters
	$(LINT) $(LINTED)
	$(LINT) --config .ci/lint-new.yml --new-from-rev "$$(git log --diff-filter=A --format=%H -- .ci/lint-new.yml | tail -n 1)" $(LINTED)
	./.ci/console check
	GOOS=wasip1 GOARCH=wasm go vet ./edge/worker/module
	./.ci/worker check
	@! git grep -nE '^(<{7}|>{7}) ' # what a merge leaves behind

check: generate lint test-all ## lint, test, generated files, tidy modules and a clean tree: before a push
	go mod tidy -diff
	@test -z "$$(git status --porcelain)" || { git status --short; echo "the tree is not clean: commit what was generated"; exit 1; }

bench: deps ## run the benchmarks; COUNT and BENCHTIME say how long
	go test -run '^$$' -bench . -benchmem -benchtime $(BENCHTIME) -count $(COUNT) ./wasm/... ./edge/... ./control/protocol/link/... ./raftstore/...

chaos: deps build ## inject faults into a cluster for CHAOS, such as 10m, and check its invariants; as root
	bin/suodi-bench chaos --duration $(CHAOS) $(if $(SEED),--seed $(SEED))

pgo: build ## record what an edge does under load, for the next build to be optimised by it
	bin/suodi-bench lab profile --scenarios kept,fresh,tls-half --duration 10s --to edge/cmd/suodi-edge/default.pgo

fuzz: deps ## run every fuzz target for FUZZTIME
	@for package in $$(go list ./...); do \
		for target in $$(go test -list '^Fuzz' $$package | grep '^Fuzz' || true); do \
			echo "$$package $$target"; \
			go test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 100x $$package; \
		done; \
	done

compare: ## compare the user agent parser with uap-go, and rules with cel-go, thoroughly
	CGO_ENABLED=0 go test -run '^TestBudget' ./wasm/visit/useragent -mutated 10000 -generated 250000 -perrule 100
	CGO_ENABLED=0 go test -run '^TestBudgetAgreesWithCEL$$' ./wasm/rules -rulesets 10000

clean: ## remove what was built; data stays
	rm -rf bin dist .tools/tests
	go clean -testcache
