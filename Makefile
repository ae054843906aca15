# milepost: `make help` lists the targets.
GO     ?= go
BIN    := bin/milepost
FUZZTIME ?= 60s
DURATION ?= 5m
SEED   ?= $(shell date +%s)
NODES  ?= 4
MODULE := github.com/milepost-log/milepost

# Every target compiles the dependencies as packaging/release.sh does, so that all share one build cache.
export CGO_ENABLED := 0
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false

# Checks spend more time compiling this module than running it, so they compile it without inlining and collect garbage
# less often. Temporary files go in /dev/shm if it is executable and has 4 GB free. Set TMPDIR=/tmp to use a disk,
# as race and torture do.
IN_MEMORY = $(shell grep -qs ' /dev/shm .*noexec' /proc/mounts || df -Pk /dev/shm 2>/dev/null | awk 'NR == 2 && $$4 > 4000000 {print "/dev/shm"}')
CHECK = GOGC=400 GOFLAGS="$(GOFLAGS) '-gcflags=$(MODULE)/...=-dwarf=false -l'"
TEST  = $(CHECK) TMPDIR="$(or $(TMPDIR),$(IN_MEMORY),/tmp)" $(GO) test -vet=off

.DEFAULT_GOAL := help
.PHONY: help build demo test test-long race lint vulnerabilities fuzz simulation verifiers upgrade sizing torture hostile fleet bench bench-cluster bench-proofs bench-import bench-growth judgement pages screenshots release reproducible debian man wasm clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  make %-13s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: bin/checker.html ## build bin/milepost and the browser verification page
	@GOGC=400 $(GO) build -o $(BIN) ./cmd/milepost

bin/checker.html: go.mod $(shell find certs record verify internal cmd/checker -type f ! -name '*_test.go' ! -path '*/testdata/*')
	@mkdir -p bin && GO="$(GO)" $(GO) run ./cmd/checker $@

demo: build ## run four nodes, verify a vehicle history offline and detect forgeries
	@./$(BIN) demo --dir demo

# A test whose name ends in _Long runs in test-long, and every other test in test. The slowest packages start first.
test: ## run the quick tests
	@$(TEST) -p 3 -timeout 25m -skip '_Long$$' ./node ./cmd/milepost ./desk/internal/app ./...

LONG_PACKAGES = $(sort $(dir $(shell grep -rl --include='*_test.go' --exclude-dir=thirdparty '_Long\b' ./*/)))
test-long: ## run the remaining tests: browsers, crashes, large inputs and third-party implementations
	@for b in chromium chromium-browser google-chrome google-chrome-stable; do command -v $$b >/dev/null && exit; done; \
	  echo "Chromium is not installed: skipping the browser tests"
	@$(TEST) -p 3 -timeout 25m -run '_Long$$' $(LONG_PACKAGES)
	@cd node/thirdparty && $(TEST) -timeout 25m ./...

# Arithmetic and SQLite's translated C code are not instrumented: they share no memory between goroutines, and would
# account for much of the time.
UNINSTRUMENTED := $(addprefix crypto/internal/fips140/,edwards25519/... mlkem sha3) github.com/cloudflare/circl/... \
  github.com/oasisprotocol/... golang.org/x/crypto/scrypt github.com/ncruces/go-sqlite3-wasm/...
race: ## run the quick tests of the concurrent packages with the race detector; LONG=1 adds the long ones
	@CGO_ENABLED=1 GOGC=400 $(GO) test -vet=off -race $(UNINSTRUMENTED:%='-gcflags=%=-dwarf=false -race=false') \
	  -short $(if $(LONG),,-skip '_Long$$') -parallel 3 -timeout 30m ./node/... ./certs/... ./log/... ./cmd/milepost/internal/proofbatch \
	  $(addprefix ./desk/internal/platform/,store jobs submit readmodel)

lint: ## gofmt, go vet and staticcheck
	@bad=$$(gofmt -l .); if [ -n "$$bad" ]; then echo "gofmt would change:"; echo "$$bad"; exit 1; fi
	@export $(CHECK) GOMEMLIMIT=3GiB; $(GO) vet ./... && $(GO) tool staticcheck ./...
	@export GOGC=400 GOOS=js GOARCH=wasm; $(GO) build -gcflags=all=-l ./verify/... && $(GO) vet -gcflags=all=-l ./cmd/checker
	@cd node/thirdparty && $(CHECK) $(GO) vet ./...

vulnerabilities: ## check the modules against Go's vulnerability database at VULNDB: https://vuln.go.dev, or a copy
	@$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -db "$(or $(VULNDB),$(error set VULNDB))" -C cmd/milepost -scan module

# Go's fuzzer can report "context deadline exceeded" when its time runs out. That is not a failure.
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
	@$(TEST) ./node/internal/consensus -count 1 -timeout 0 \
	  -args -simulation.seeds $(or $(SEEDS),1000) -simulation.reverts

RELEASES := 3c9b056 d7973f3 65cc584
verifiers: $(RELEASES:%=bin/milepost-%) ## check that the released verifiers accept the newer record types, witnesses and timestamps
	@MILEPOST_TEST_VERIFIERS="$(abspath $^)" $(TEST) ./node -run '^TestExtensionTypes$$' -count 1 -v
	@MILEPOST_TEST_VERIFIERS="$(abspath $^)" $(TEST) ./node/internal/limits -run '^TestTwentyNodes' -count 1 -v
	@MILEPOST_TEST_VERIFIERS="$(abspath $^)" $(TEST) ./node/internal/attest -run '^TestTwentyYearlyVisits$$' -count 1 -v
	@MILEPOST_TEST_VERIFIERS="$(abspath $^)" $(TEST) ./node -run '^TestSevenNodesStayWitnessed_Long$$' -count 1 -v
	@cd node/thirdparty && MILEPOST_TEST_VERIFIERS="$(abspath $^)" $(TEST) -run '^TestWitnessesAndTimestamps$$' -count 1 -v

upgrade: bin/milepost-$(lastword $(RELEASES)) ## upgrade a cluster of the latest release under load, and check that no record is lost
	@$(GO) build -o $(BIN) ./cmd/milepost
	@$(GO) test -vet=off ./cmd/milepost -run '^TestRollingUpgradeFromRelease$$' -count 1 -v \
	  -args -upgrade.from "$(abspath $<)" -upgrade.to "$(abspath $(BIN))"

sizing: ## measure idle traffic with 4, 8 and 20 nodes, and admit 2,000 members
	@$(GO) test -vet=off ./node/internal/limits -run 'IdleTraffic|TwoThousand' -count 1 -v -args -sizing
	@$(GO) test -vet=off ./cmd/milepost -run '^TestBatchAdmission_Long$$' -count 1 -v -args -sizing

$(RELEASES:%=bin/milepost-%): bin/milepost-%:
	@source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; git archive $* | tar -x -C "$$source" && \
	  GOGC=400 $(GO) build -C "$$source" -o "$(abspath $@)" ./cmd/milepost

torture: ## inject faults into NODES processes for DURATION (with SEED), and check that no record is lost
	@$(GO) test ./node/torture -run '^TestTorture_Long$$' -v -count 1 -timeout 0 -args -torture.duration $(DURATION) -torture.seed $(SEED) -torture.nodes $(NODES)

fleet: ## run the full fleet scenario: 250 vehicles, 40,000 records
	@$(GO) test ./cmd/milepost -run TestFleetStory_Long -whole-fleet -v -timeout 20m

hostile: ## send REQUESTS (100000) invalid requests at 1,000/s (with SEED); fail if valid throughput halves
	@MILEPOST_TEST_HOSTILE=$(or $(REQUESTS),100000) MILEPOST_TEST_SEED=$(SEED) $(GO) test -run '^TestHostile_Long$$' -count 1 -v -timeout 2h ./node

bench: build ## measure performance, and compare with etcd if installed; GROW=1 adds a million-record log
	@./$(BIN) bench $(if $(GROW),--grow)
	@if command -v etcd >/dev/null; then cd node/thirdparty && $(GO) run ./besideetcd -pairs $(or $(PAIRS),1) ../../$(BIN); fi
	@echo "Judging a history of 500 readings, with no errors and with ten errors:"
	@$(GO) test -run '^$$' -bench Judge500 -count 3 ./verify/judge | grep ns/op
	@echo "The verdict on 500 readings, of which about 400 are backdated:"
	@$(GO) test -run '^$$' -bench Verdict500 -count 3 ./verify/buyer | grep ns/op

bench-cluster: ## measure 4, 8 and 20 nodes, network latency, proofs during writes, and a proof after ten years
	@$(GO) test -vet=off ./internal/testsupport/benchmarks -run '^$$' -bench . -benchtime 1x -timeout 0

bench-proofs: ## compare the speed of creating and verifying a proof file with the latest release
	@source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; git archive $(lastword $(RELEASES)) | tar -x -C "$$source" && \
	  cp -r internal/testsupport/benchmarks/proofs "$$source/proofs" && $(GO) build -C "$$source" -o baseline ./proofs && \
	  $(GO) run ./internal/testsupport/benchmarks/proofs -baseline "$$source/baseline"

bench-import: bin/milepost-$(lastword $(RELEASES)) ## compare the speed of importing ROWS (100000) rows with the latest release
	@$(GO) build -o $(BIN) ./cmd/milepost
	@$(GO) run ./internal/testsupport/benchmarks/imports -baseline "$(abspath $<)" -current "$(abspath $(BIN))" \
	  -rows $(or $(ROWS),100000) -pairs $(or $(PAIRS),3)

bench-growth: ## compare the cost of a record at 1 and 10 million records (takes half an hour and 12 GB of disk space)
	@$(GO) test -vet=off ./node/bench -run '^$$' -bench TenfoldGrowth -benchtime 1x -timeout 0

judgement: ## print the verdicts on real readings with fraud and typing errors injected
	@$(GO) run ./verify/judge/trial

pages: ## open every page of the desk and portal as every demo role (needs Chromium and axe-core)
	@$(GO) test ./desk/internal/demo -run '^TestDemo_Long$$/every_page_works' -count 1 -v -timeout 60m -args -exhaustive

screenshots: bin/checker.html ## regenerate the pictures of the README and the manual (needs Chromium)
	@$(GO) test ./desk/internal/demo -run '^TestDemo_Long$$/tutorial' -count 1 \
		-args -checker $(CURDIR)/bin/checker.html -pictures $(CURDIR)/docs/images
	@$(GO) test ./cmd/checker -run '^TestScreenshot$$' -count 1 -v -args -screenshot $(CURDIR)/docs/images/buyer.png

wasm: bin/checker.html ## build only the verification page, bin/checker.html
	@echo $<

release: ## build reproducible binaries, .deb and .rpm packages, the verification page and SHA256SUMS in dist/
	@GO="$(GO)" packaging/release.sh dist
	@MILEPOST_TEST_RELEASE=1 $(TEST) ./cmd/milepost -run '^(TestReleaseIsReproducible|TestRPMPackage|TestImage)$$' -count 1

reproducible: ## check that two builds of the binary and the verification page are identical
	@MILEPOST_TEST_RELEASE=1 $(TEST) ./cmd/milepost -run '^TestReleaseIsReproducible$$' -count 1

debian: ## test the .deb and the installation guide in a clean Debian (needs root and debootstrap), and go install
	@MILEPOST_TEST_DEBIAN=$(or $(ROOT),$(CURDIR)/bin/debian) $(GO) test ./cmd/milepost -run '^(TestDebianPackage|TestGoInstall)$$' -count 1 -v -timeout 20m

man: build ## generate the manual page, bin/milepost.1
	@./$(BIN) man > bin/milepost.1 && echo bin/milepost.1

clean: ## remove build output and demo data
	@rm -rf bin demo dist
