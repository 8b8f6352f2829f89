# Start with `make grade` or `make test`, which set up everything that they need. `make help` lists the main targets,
# and `make help-all` all targets.
#
# A "server" here is a program under test, such as a student's Raft. A "planted bug" is a deliberate edit to a correct
# server. The "table of verdicts", grader/testdata/verdicts.txt, lists the expected result for each such program.

export GO ?= go
ifeq ($(shell command -v $(GO)),)
$(error Install Go 1.26 or newer: https://go.dev/dl)
endif

# SEEDS is the number of seeds to try, starting at FIRST. SHARE=2/5 runs the second of five shares of the tests.
# BUGS=vote,snapshot selects the programs whose names contain one of these words.
SEEDS ?= 1000
SHARE ?= 1/1
FIRST ?= 1

# The length of a test's name decides its share: 2/5 has the names with 2, 7, 12, ... characters. So every test is in
# exactly one share, and adding a test moves no other. IN_SHARE is a regular expression for these names.
SHARE_INDEX = $(word 1,$(subst /, ,$(SHARE)))
SHARE_COUNT = $(word 2,$(subst /, ,$(SHARE)))
ALL_SHARES := $(shell seq 1 $(or $(SHARE_COUNT),0))
ifeq ($(filter $(SHARE_INDEX),$(ALL_SHARES)),)
$(error SHARE must be a share such as 2/5, not "$(SHARE)")
endif
OTHER_SHARES = $(filter-out $(SHARE_INDEX),$(ALL_SHARES))
names_in_share = ^(.{$(SHARE_COUNT)})*.{$1}$$
IN_SHARE = $(if $(OTHER_SHARES),$(call names_in_share,$(SHARE_INDEX)))

export GOTOOLCHAIN = local
# With -trimpath, clones in different folders share Go's build cache.
export GOFLAGS += -trimpath
export GOROOT := $(shell $(GO) env GOROOT)

SITE_TESTS = test-tour test-types test-site test-browser test-page-long
GO_TESTS = test-go test-docs test-cmd test-go-all test-packages test-grader test-batch test-verdicts test-renamed \
	test-other-go test-toolchains verdicts hostile golden seeds power rates renamed hunts mutants combinations

# These targets use our patched copy of wazero, the WebAssembly runtime, which generates faster machine code. The lint
# targets are included so that they reuse the same compiled packages.
FAST = build release lint lint-go test-changed $(SITE_TESTS) $(GO_TESTS) soak
$(FAST): bin/wazero/go.work
$(FAST): export GOWORK = $(CURDIR)/bin/wazero/go.work
bin/wazero/go.work: go.mod $(shell find grader/internal/sandbox/host/fastwazero -type f)
	GOWORK=off $(GO) run ./grader/internal/sandbox/host/fastwazero $(@D)

# The Go tests compile several hundred servers, so they get a larger cache that is separate from the user's.
export TEST_CACHE := $(or $(TEST_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/raftlab-tests)
export GOCACHE := $(shell $(GO) env GOCACHE)
$(GO_TESTS): export XDG_CACHE_HOME = $(TEST_CACHE)
BIG_CACHE = -X=github.com/raftlab/raftlab/grader/internal/sandbox/cache.megabytes=3000

# -count=1 disables Go's test cache, which doesn't track the files that a test passes to another program. go vet is
# off because `make lint` runs it.
TEST_FLAGS = -count=1 -vet=off -timeout 0
GO_TEST = $(GO) test -ldflags=$(BIG_CACHE) $(TEST_FLAGS)
ACCEPTANCE = $(GO_TEST) ./grader/internal/acceptance

# For the table of verdicts, cache machine code only per function. Caching whole modules would take 11 GB.
ONLY_FUNCTIONS = -X=github.com/raftlab/raftlab/grader/internal/sandbox/host.onlyFunctions=yes
# $(value TESTS) keeps make from expanding a $ in the regular expression.
TABLE = $(GO) test -ldflags='$(BIG_CACHE) $(ONLY_FUNCTIONS)' $(TEST_FLAGS) ./grader/internal/acceptance \
	-run '^TestVerdicts$$' -bugs '$(BUGS)' -tests '$(value TESTS)' -quick=$(or $(QUICK),0)

# Runs two targets at a time, and continues after a failure. They need the patched wazero, so a rule that uses
# IN_PAIRS must list bin/wazero/go.work as a prerequisite.
IN_PAIRS = $(MAKE) --no-print-directory -j2 -k

# The targets that `make help` lists.
EVERYDAY = build install grade serve test test-changed test-go test-site test-all test-matrix soak lint fmt golden verdicts bench clean help-all

.PHONY: help help-all
help: ## list the main targets
	@for t in $(EVERYDAY); do printf '  %-12s ' $$t; sed -n "s/^$$t:.*## //p" Makefile; done
help-all: ## list all targets
	@awk -F ':.*## ' '/^## / { print "\n" substr($$0, 4) } /^[a-z0-9-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

## The grade command

.PHONY: build
build: ## build bin/grade
	$(GO) build -o bin/ ./cmd/grade

.PHONY: install
install: ## install grade in ~/go/bin, or in GOBIN
	GOWORK=off $(GO) run ./cmd/install

.PHONY: grade
grade: build ## grade the two bundled servers, a correct one and one with a bug
	@echo '== a correct server: every test must pass'
	bin/grade grader/testdata/correct
	@echo
	@echo '== a server that forgets its vote: tests must fail (exit code 1)'
	@bin/grade grader/testdata/example-bug; code=$$?; \
		if [ $$code -ne 1 ]; then echo "expected exit code 1, found $$code"; exit 1; fi
	@echo
	@echo 'Both verdicts are as expected.'

## Quick tests: unit tests and smoke tests

.PHONY: test
test: bin/wazero/go.work ## run the tests that compile no server, and smoke tests of grade and the website
	+@$(IN_PAIRS) test-tour test-go

# test-go fails if it compiles more than MAX_SERVERS different servers. Compiling them dominates the time of the
# tests, and unlike a time limit, the count is the same on every machine.
MAX_SERVERS = 22
TALLY = $(CURDIR)/bin/servers

.PHONY: test-go
test-go: ## run only the quick Go tests, including the smoke test of grade
	@rm -rf '$(TALLY)' && mkdir '$(TALLY)'
	$(GO) test -ldflags='$(BIG_CACHE) -X "github.com/raftlab/raftlab/grader/build.tallyDir=$(TALLY)"' \
		-count=1 -vet=off -timeout 30m -short ./...
	@servers=$$(ls '$(TALLY)' | wc -l); echo "The tests compiled $$servers servers. The budget is $(MAX_SERVERS)."; \
		[ $$servers -gt 0 ] && [ $$servers -le $(MAX_SERVERS) ] || \
		{ echo 'Call tier.Long in the new test, or reuse a server that cmd/grade/testdata/tour compiles.'; exit 1; }

# Speed up the website's build for tests: compress the toolchain at a low Brotli level, and don't stamp the commit
# into the programs, which would rebuild them after each commit.
$(SITE_TESTS): export QUALITY ?= 1
$(SITE_TESTS): export GOFLAGS += -buildvcs=false

.PHONY: test-tour
test-tour: site ## run only the website's quick tests, including its smoke test
	sh .ci/chromium
	cd site && npm run --silent test:quick

## Thorough tests: every deterministic case once

# The website's tests run last and alone, because their timeouts are in wall time. They also run after a failure.
.PHONY: test-all
test-all: bin/wazero/go.work ## run the linters, the type check, and every deterministic test once; SHARE=2/5 runs a fifth of the tests
	+@$(IN_PAIRS) test-verdicts lint test-types hostile test-grader test-cmd test-batch test-go-all test-other-go; code=$$?; \
		$(MAKE) --no-print-directory test-site && exit $$code

# table.go and acceptance.go in internal/changed map changed files to targets.
.PHONY: test-changed
test-changed: ## run the tests affected by the changes since BASE=main; DRY=1 only prints the commands
	@$(GO) run ./internal/changed -base '$(or $(BASE),main)' -n=$(or $(DRY),0)

STATICCHECK = honnef.co/go/tools/cmd/staticcheck@v0.8.2
ACTIONLINT  = github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
BIOME       = site/node_modules/.bin/biome
GO_FILES    = $$(git ls-files --cached --others --exclude-standard '*.go')

.PHONY: lint
lint: lint-go lint-text ## run the linters, and check formatting, wording (.ci/words), and that player.html is up to date

.PHONY: lint-text
lint-text: site/node_modules ## lint only the website and the wording
	$(BIOME) check --error-on-warnings
	cd site && npm run --silent player -- --check
	@git grep -niP -f .ci/words -- . ':!.ci/words' ':!grader/report/player/player.html'; \
		case $$? in 0) echo 'Use plain words in these lines.'; exit 1 ;; 1) ;; *) exit 1 ;; esac

.PHONY: lint-go
lint-go: ## lint only the Go code and the GitHub workflows
	@files=$$(gofmt -l $(GO_FILES)); if [ -n "$$files" ]; then echo "run make fmt for:" $$files; exit 1; fi
	$(GO) vet ./...
	$(GO) run $(STATICCHECK) ./...
	@rm -rf bin/workflow; mkdir -p bin/workflow/.git; $(GO) run ./cmd/grade init --ci github bin/workflow >/dev/null
	$(GO) run $(ACTIONLINT) .github/workflows/*.yml docs/instructors/scale/github-matrix.yml bin/workflow/.github/workflows/*.yml

.PHONY: fmt
fmt: site/node_modules ## format all files
	gofmt -w $(GO_FILES)
	$(BIOME) check --write

# The Go tests of make test-matrix. make test-all runs all others.
RENAMED = TestRenamedDesignsAreNotAccused
TOOLCHAINS = TestASavedFailureIsTheSameRunAfterARebuild|TestGoInstall|TestInstaller|TestReleaseArchive|TestGoTestsMatchNativeGo

.PHONY: test-verdicts
test-verdicts: ## check the results in grader/testdata/verdicts.txt; narrow with BUGS=words, TESTS=regexp, QUICK=1 or SHARE=2/5
	$(TABLE) -share $(SHARE)

.PHONY: hostile
hostile: ## grade the submissions that attack the grader; ATTACKS=regexp selects some, and shows their CPU time and memory
	$(GO_TEST) ./grader/batch -run '^TestHostile$$' $(if $(ATTACKS),-v) -attacks '$(or $(ATTACKS),$(IN_SHARE))'

empty =
space = $(empty) $(empty)
# IN_FILES is a regular expression for the acceptance tests in FILES. For example, "stalls" means stalls_test.go.
acceptance_file = $(or $(wildcard grader/internal/acceptance/$1_test.go),$(error There is no acceptance file $1_test.go))
FILES_TESTS = $(shell grep -ho '^func Test[[:alnum:]_]*' $(foreach f,$(FILES),$(call acceptance_file,$f)) | cut -c6-)
IN_FILES = $(if $(FILES),^($(subst $(space),|,$(FILES_TESTS)))$$)

.PHONY: test-grader
test-grader: ## run the other acceptance tests: course years, clinic cases, handouts, held-out bugs; takes FILES='stalls race' or RUN=regexp
	$(ACCEPTANCE) -run '$(or $(value RUN),$(IN_FILES),$(IN_SHARE))' -skip '^(TestVerdicts|$(RENAMED))$$'

# TestScripts is too long for one share. It runs in all of them, and skips the scripts of the other shares.
CMD_IN_SHARE = $(if $(IN_SHARE),^TestScripts$$|$(IN_SHARE))
OTHER_SCRIPTS = $(subst $(space),,$(foreach i,$(OTHER_SHARES),|^TestScripts$$/$(call names_in_share,$i)))

.PHONY: test-cmd
test-cmd: ## test the grade command: scripts, semesters, guides, the queue, the exercises; takes RUN=regexp
	$(GO_TEST) -run '$(or $(value RUN),$(CMD_IN_SHARE))' -skip '^($(TOOLCHAINS))$$$(OTHER_SCRIPTS)' ./cmd/...

.PHONY: test-docs
test-docs: ## check the commands, examples and links in the guides (test-grader checks the differences from MIT's tests)
	$(GO_TEST) -run 'Guide|Docs|README' ./cmd/grade ./grader/batch

.PHONY: test-batch
test-batch: ## test batch grading, except for the hostile submissions
	$(GO_TEST) -run '$(IN_SHARE)' -skip '^TestHostile$$' ./grader/batch/...

.PHONY: test-go-all
test-go-all: ## test all remaining Go packages
	$(GO_TEST) -run '$(IN_SHARE)' -skip '^($(TOOLCHAINS))$$' $$($(GO) list ./... | grep -v -e '/acceptance$$' -e /grader/batch -e /cmd/)

# This check compiles everything again, so only the first share runs it.
.PHONY: test-other-go
test-other-go: ## build grade with the next Go release, and run its smoke test
ifeq ($(SHARE_INDEX),1)
	sh .ci/other-go --short
endif

.PHONY: test-packages
test-packages: ## run the quick and the long tests of PACKAGES='./grader/sim ./labs/...'
	$(GO_TEST) -skip '^($(TOOLCHAINS))$$' $(or $(PACKAGES),$(error Name the packages, such as PACKAGES=./grader/sim))

.PHONY: test-types
test-types: site ## type-check the website, after a build that generates Astro's types
	@rm -rf site/.svelte-check # this cache keeps stale copies of moved components
	cd site && npm run --silent check

.PHONY: test-site
test-site: edge ## test the website in Node.js, Chromium and workerd (Cloudflare's runtime)
	sh .ci/chromium
	sh .ci/nginx
	cd site && files=$$(ls tests/browser/*.test.ts tests/edge/*.test.ts tests/unit/*.test.ts | grep -E '$(or $(IN_SHARE),.)') && \
		npm run test:files -- $$files

.PHONY: test-browser
test-browser: site ## run only the website's tests in Chromium; FILES='lessons home' selects some
	sh .ci/chromium
ifeq ($(filter nginx,$(or $(FILES),nginx)),nginx)
	sh .ci/nginx
endif
	cd site && npm run $(if $(FILES),test:files -- $(FILES:%=tests/browser/%.test.ts),test:browser)

## The matrix: known cases in other configurations

.PHONY: test-matrix
test-matrix: bin/wazero/go.work ## repeat known cases with renamed identifiers, and with other systems, toolchains and browsers
	+@$(IN_PAIRS) test-page-long test-renamed test-toolchains test-wazero cross

.PHONY: test-renamed
test-renamed: ## grade each correct Raft with renamed RPCs and fields; takes BUGS and SHARE
	$(ACCEPTANCE) -run '^$(RENAMED)$$' -bugs '$(BUGS)' -share $(SHARE)

.PHONY: test-toolchains
test-toolchains: ## test rebuilds of grade, go install, the release archive, and Go's own test programs
	$(GO_TEST) -run '^($(TOOLCHAINS))$$' ./...

.PHONY: test-wazero
test-wazero: ## run wazero's tests on our patched copy, and our sandbox tests on unpatched wazero
	sh .ci/wazero

.PHONY: test-page-long
test-page-long: edge ## run the website's slow tests: both languages, planted bugs, hostile requests, Firefox, WebKit; takes SHARE
	sh .ci/chromium
	sh .ci/firefox
	sh .ci/webkit
	cd site && SHARE=$(SHARE) npm run test:long

.PHONY: cross
cross: ## compile and vet the command for other systems
	@for t in windows/amd64 darwin/arm64 linux/arm64; do \
		echo $$t; GOOS=$${t%/*} GOARCH=$${t#*/} $(GO) build -o /dev/null ./cmd/grade || exit 1; \
		GOOS=$${t%/*} GOARCH=$${t#*/} $(GO) vet ./cmd/grade ./cmd/grade/internal/cli ./cmd/grade/internal/student ./cmd/grade/internal/instructor \
			./grader/batch ./grader/build ./grader/submission || exit 1; done

## Searches: many seeds and random inputs

.PHONY: soak
soak: ## search for failures for MINUTES=60: seeds, hunts, mutants, fuzzing, another Go, arm64
	@sh .ci/soak $(or $(MINUTES),60)

.PHONY: worlds
worlds: ## test package raft in 10,000 random simulations, and with each of its planted bugs
	$(GO) test -count=1 -timeout 0 -run '^TestRandomFaults$$' ./raft -seeds 10000
	$(GO) test -count=1 -timeout 0 -v -run '^TestPlantedBugs$$' ./raft -allbugs

.PHONY: seeds
seeds: ## look for false positives: grade the correct programs with SEEDS seeds from FIRST; takes BUGS and SHARE
	$(ACCEPTANCE) -v -run '^Test(Verdicts|CorePassesEveryTest)$$' -bugs '$(or $(BUGS),correct/)' -first $(FIRST) -seeds $(SEEDS) -share $(SHARE)

.PHONY: power
power: ## search for each planted bug from scratch, and check all explanations; takes FIRST, BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestVerdicts$$' -search -bugs '$(or $(BUGS),$(ALL_BUGS))' -first $(FIRST) -share $(SHARE)
ALL_BUGS = bugs,ruler/

.PHONY: rates
rates: ## count how many of ten default gradings find each planted safety bug; takes FIRST, BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestRates$$' -soak -bugs '$(BUGS)' -first $(FIRST) -share $(SHARE)

.PHONY: renamed
renamed: ## check that planted bugs keep their diagnosis when RPCs and fields have meaningless names; takes BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestRenamedBugs' -soak -bugs '$(BUGS)' -share $(SHARE)

.PHONY: combinations
combinations: ## run the race detector on all tests of the valid programs, and check that recording variables changes no run
	$(ACCEPTANCE) -v -run '^Test(ValidProgramsHaveNoRaces|RecordingChangesNoRun)$$' -soak

.PHONY: hunts
hunts: ## check that grade hunt finds planted bugs, and nothing in correct servers
	$(ACCEPTANCE) -v -run '^TestHunt' -soak -scenarios 1000

.PHONY: native
native: ## check that each planted bug fails the same way in the native debugger as in the sandbox
	$(GO) test -count=1 -timeout 0 -v -run 'TestPlantedBugsFailNatively|TestNativeRunsNeedTheRecording' ./grader/live -soak

.PHONY: mutants
mutants: ## count how many of MUTANTS=20 mutations of each correct server are found; PROGRAMS=DIRS uses other servers
	$(ACCEPTANCE) -v -run '^TestMutants$$' -mutants $(or $(MUTANTS),20) $(if $(PROGRAMS),-programs '$(PROGRAMS)')

.PHONY: fuzz
fuzz: ## run every fuzz target for FUZZTIME (20s)
	@for p in $$($(GO) list ./...); do \
		for f in $$($(GO) test -list '^Fuzz' $$p | grep '^Fuzz'); do \
			echo "== $$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $${FUZZTIME:-20s} -fuzzminimizetime 20x $$p || exit 1; \
		done; done

## The website

# npm ci would fail if the registry lacks one of the lock file's packages for other platforms, so use npm install.
site/node_modules: site/package-lock.json
	@node -e 'process.exit(parseInt(process.versions.node) < 20 ? 1 : 0)' && npm --version >/dev/null || \
		{ echo 'The website and the tests need Node 20 or newer, with npm: https://nodejs.org'; exit 1; }
	cd site && npm install --no-save --no-audit --no-fund --prefer-offline
	@touch $@

# The website is built again if a setting has changed, or a source is newer than the start of the last build.
SITE_SETTINGS = $$($(GO) version) $(QUALITY) $(SITE_BASE) $(SITE_ORIGIN) $(SITE_SOLUTIONS) \
	$(if $(filter -buildvcs=false,$(GOFLAGS)),,$$(git describe --always --dirty 2>/dev/null))
SITE_SOURCES = go.* cmd/grade/internal/steps docs/students docs/instructors grader internal labs raft wasm site/*.* site/scripts site/src site/public
NOT_SITE_SOURCES = -name testdata -o -name '*_test.go' -o -path site/public/wasm -o -path site/public/toolchain

.PHONY: site
site: site/node_modules bin/wazero/go.work ## build site/dist, unless it is up to date
	@settings="$(SITE_SETTINGS)"; \
	if [ -d site/dist ] && [ "$$settings" = "$$(cat bin/site.built 2>/dev/null)" ] && \
		[ -z "$$(find $(SITE_SOURCES) \( $(NOT_SITE_SOURCES) \) -prune -o -newer bin/site.built -print)" ]; then \
		echo 'site/dist is up to date'; exit; \
	fi; \
	mkdir -p bin site/public/wasm site/public/toolchain && rm -f bin/site.built && echo "$$settings" >bin/site.building && \
	(cd site && npm run wasm && npm run toolchain && npm run build) && mv bin/site.building bin/site.built

.PHONY: serve
serve: site ## build the website and serve it on this machine
	cd site && npm run serve

.PHONY: edge
edge: site ## build the Cloudflare Worker and the website for deployment, in bin/edge
	cd site && npm run edge

.PHONY: edge-dev
edge-dev: edge ## run the Cloudflare Worker and the website locally in workerd
	cd site && npm run edge:dev

.PHONY: edge-dry-run
edge-dry-run: edge ## show what wrangler would publish (npx fetches wrangler)
	cd wasm/edge && PATH="$(CURDIR)/site/node_modules/.bin:$$PATH" WRANGLER_SEND_METRICS=false npx --yes wrangler@4.164.0 deploy --dry-run --outdir ../../bin/edge/dry-run

## Generated files

.PHONY: golden
golden: ## rewrite the expected outputs in testdata
	$(GO_TEST) ./raft ./grader/submission ./grader/report ./cmd/grade -update
	$(ACCEPTANCE) -run '^Test(ExampleBugIsFresh|ClinicRuns|Handouts|Situations)' -update

.PHONY: verdicts
verdicts: ## regenerate grader/testdata/verdicts.txt; BUGS=words selects rows by name, and TESTS=regexp bugs by test
	$(TABLE) -update
ifeq ($(BUGS)$(value TESTS)$(QUICK),)
	$(GO_TEST) -run '^TestHostile$$' ./grader/batch -update
endif

.PHONY: player
player: site/node_modules ## rebuild player.html, which grade embeds for its HTML replays
	cd site && npm run player

.PHONY: pictures
pictures: build site ## retake the screenshots for the README, the manual and link previews
	sh .ci/chromium
	cd site && npm run --silent pictures

.PHONY: release
SYSTEMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
release: ## build an archive of grade for each of SYSTEMS, in bin/release
	@rm -rf bin/release; mkdir -p bin/release
	@for t in $(SYSTEMS); do \
		os=$${t%/*} arch=$${t#*/} name=grade; [ $$os = windows ] && name=grade.exe; \
		dir=bin/release/grade-$$os-$$arch; mkdir $$dir && cp LICENSE $$dir && cp docs/students/install.md $$dir/README.md; \
		CGO_ENABLED=0 GOOS=$$os GOARCH=$$arch $(GO) build -buildvcs=true -trimpath -ldflags='-s -w' -o $$dir/$$name ./cmd/grade || exit 1; \
		if [ $$os = windows ]; then git archive -o $$dir.zip --prefix=grade-$$os-$$arch/ $$(printf -- '--add-file=%s ' $$dir/*) $$(git mktree </dev/null) || exit 1; fi; \
		tar -C bin/release -czf $$dir.tar.gz grade-$$os-$$arch && rm -r $$dir; \
	done
	@cd bin/release && sha256sum grade-* >SHA256SUMS && cat SHA256SUMS

.PHONY: clean
clean: ## remove everything that was built
	rm -rf bin site/dist site/public/toolchain site/public/wasm site/node_modules

## Measurements

.PHONY: bench
bench: ## compare the speed of gradings with BASE=REVISION: correct servers of three labs, and planted bugs
	@sh .ci/bench $(BASE)

.PHONY: bench-core
bench-core: ## compare package raft with etcd/raft and hashicorp/raft, and measure simulation speed
	cd raft/bench && $(GO) run .
