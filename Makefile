# milepost: `make help` lists what there is.
GO     ?= go
BIN    := bin/milepost
FUZZTIME ?= 60s
DURATION ?= 5m
SEED   ?= $(shell date +%s)
NODES  ?= 4

.DEFAULT_GOAL := help
.PHONY: help build demo test test-own test-thirdparty race lint fuzz simulation torture hostile fleet bench judgement screenshots release debian man wasm clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z]+:.*## /{printf "  make %-9s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: bin/checker.html ## build bin/milepost, and beside it the page on which a browser checks a car's file
	@$(GO) build -trimpath -o $(BIN) ./cmd/milepost

bin/checker.html: go.mod $(shell find certs record verify internal/locale internal/mileage cmd/checker -type f ! -name '*_test.go' ! -path '*/testdata/*')
	@mkdir -p bin && GO="$(GO)" $(GO) run ./cmd/checker $@

demo: build ## four nodes, real readings, a proof, an offline check, forgeries caught
	@./$(BIN) demo --dir demo

# The processor bounds the tests: they collect garbage less often, leave go vet to make lint, and keep their
# files in memory where 4 GB are free for programs to run from. TMPDIR=/tmp puts them on a disk, as race and torture do.
IN_MEMORY = $(shell grep -qs ' /dev/shm .*noexec' /proc/mounts || df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 && $$4 > 4000000 {print "/dev/shm"}')
test: ## run all tests
	@for b in chromium chromium-browser google-chrome google-chrome-stable; do command -v $$b >/dev/null && exit; done; \
	  echo "no Chromium on this machine: the tests of pages in a browser are skipped"
	@GOGC=400 TMPDIR="$(or $(TMPDIR),$(IN_MEMORY),/tmp)" $(MAKE) --no-print-directory -j2 test-own test-thirdparty

test-own: # the longest first, so that others fill the time beside them
	@$(GO) test -vet=off -p 3 -timeout 15m ./node ./cmd/milepost ./...
	@GOOS=js GOARCH=wasm $(GO) build ./verify/...

test-thirdparty:
	@cd node/thirdparty && $(GO) test -vet=off -timeout 5m ./...

race: ## run the tests of the concurrent rooms with the race detector
	@$(GO) test -race -short -parallel 3 -timeout 30m ./certs/... ./log/... ./internal/node/... ./node/... ./verify/...

lint: ## gofmt, go vet and staticcheck
	@bad=$$(gofmt -l .); if [ -n "$$bad" ]; then echo "gofmt would change:"; echo "$$bad"; exit 1; fi
	@$(GO) vet ./... && $(GO) tool staticcheck ./...
	@GOOS=js GOARCH=wasm $(GO) vet ./cmd/checker
	@cd node/thirdparty && $(GO) vet ./...

# Go's fuzzer ends with "context deadline exceeded" if it is busy as its time runs out: no finding.
fuzz: ## run every fuzz target for FUZZTIME each
	@log=$$(mktemp); trap 'rm -f "$$log"' EXIT; for pkg in $$($(GO) list ./...); do \
	  for f in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz'); do \
	    echo "== $$pkg $$f"; \
	    if ! $(GO) test -run '^$$' -fuzz "^$$f$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x $$pkg >"$$log" 2>&1; then \
	      if grep -q "Failing input" "$$log" || ! grep -q "context deadline exceeded" "$$log"; then cat "$$log"; exit 1; fi; \
	    fi; \
	    grep elapsed "$$log" | tail -1; \
	  done; \
	done

simulation: ## simulate Raft under network faults for SEEDS (1000) seeds, then with each workaround reverted
	@GOGC=400 TMPDIR="$(or $(TMPDIR),$(IN_MEMORY),/tmp)" $(GO) test ./internal/node/consensus -count 1 -timeout 0 \
	  -args -simulation.seeds $(or $(SEEDS),1000) -simulation.reverts

torture: ## break a cluster of processes for DURATION, by a SEED, with NODES at first, and prove that nothing is lost
	@$(GO) test ./node/torture -run '^TestTorture$$' -v -count 1 -timeout 0 -args -torture.duration $(DURATION) -torture.seed $(SEED) -torture.nodes $(NODES)

fleet: ## the fleet's story with all its 250 vehicles, 40,000 records
	@$(GO) test ./cmd/milepost -run TestFleetStory -whole-fleet -v -timeout 20m

hostile: ## REQUESTS (100000) bad ones of all kinds at a running node, 1,000 a second, SEED; fails if honest clients lose over half their speed
	@MILEPOST_TEST_HOSTILE=$(or $(REQUESTS),100000) MILEPOST_TEST_SEED=$(SEED) $(GO) test -run '^TestHostile$$' -count 1 -v -timeout 2h ./node

bench: build ## measure what this machine can carry, beside etcd if that is here; GROW=1 for growth to a million records
	@./$(BIN) bench $(if $(GROW),--grow)
	@if command -v etcd >/dev/null; then cd node/thirdparty && $(GO) run ./besideetcd -pairs $(or $(PAIRS),1) ../../$(BIN); fi
	@echo "Judging a history of 500 readings, honest and with ten wrong:"
	@$(GO) test -run '^$$' -bench Judge500 -count 3 ./verify/judge | grep ns/op

judgement: ## print the verdicts on real readings with fraud and typing errors injected
	@$(GO) run ./verify/judge/trial

screenshots: ## regenerate the README's picture (needs Chromium)
	@$(GO) test ./cmd/checker -run '^TestScreenshot$$' -count 1 -v -args -screenshot $(CURDIR)/docs/images/buyer.png

wasm: bin/checker.html ## that page alone, bin/checker.html
	@echo $<

release: ## reproducible static programs of all systems, .deb and .rpm, the page for browsers, and SHA256SUMS, in dist/
	@GO="$(GO)" packaging/release.sh dist
	@MILEPOST_TEST_RELEASE=1 $(GO) test ./cmd/milepost -run '^(TestReleaseIsReproducible|TestRPMPackage|TestImage)$$' -count 1

debian: ## as root: install the .deb in a clean Debian (debootstrap), and join a log by the docs; and go install
	@MILEPOST_TEST_DEBIAN=$(or $(ROOT),$(CURDIR)/bin/debian) $(GO) test ./cmd/milepost -run '^(TestDebianPackage|TestGoInstall)$$' -count 1 -v -timeout 20m

man: build ## the manual page, bin/milepost.1
	@./$(BIN) man > bin/milepost.1 && echo bin/milepost.1

clean: ## remove what was built and the demo
	@rm -rf bin demo dist
