# Start with `make grade` or `make test`, which set up everything that they need. `make help` lists all targets, and
# docs/testing.md shows how to run single tests.

export GO ?= go
export GOTOOLCHAIN = local
# Before make 4.4, $(shell) doesn't get exported variables.
GO_ENV = GOTOOLCHAIN=$(GOTOOLCHAIN) $(GO) env
export GOROOT := $(shell $(GO_ENV) GOROOT)
ifeq ($(GOROOT),)
$(error Install Go 1.27: https://go.dev/dl)
endif

# Go compares PWD with GOWORK as text, but the shell's PWD may contain a symbolic link, or on macOS differ in case.
export PWD := $(CURDIR)
# With -trimpath, clones in different folders share Go's build cache.
export GOFLAGS += -trimpath
export GOCACHE := $(shell $(GO_ENV) GOCACHE)

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^## / { print "\n" substr($$0, 4) } /^[a-z-]+:.*## / { printf "  %-14s %s\n", $$1, $$2 }' Makefile

# These targets use our patched copy of wazero, the WebAssembly runtime, which generates faster machine code. The
# linters and the website are included so that they reuse the same compiled packages.
TESTING = test check test-all hostile soak golden reports verdicts
build release lint site $(TESTING): bin/wazero/go.work
build release lint site $(TESTING): export GOWORK = $(CURDIR)/bin/wazero/go.work
bin/wazero/go.work: go.mod $(shell find internal/sandbox/host/fastwazero -type f)
	GOWORK=off $(GO) run ./internal/sandbox/host/fastwazero $(@D)

# Go's tools and our tests spend much of their time on garbage collection, so let their heaps grow further. The soft
# limit keeps the few large processes small: without it, the test of a 256 MiB snapshot needs 4 GB instead of 2 GB.
build lint site $(TESTING): export GOGC ?= 400
build site $(TESTING): export GOMEMLIMIT ?= 2GiB

## The grade command
.PHONY: build install grade release

build: ## build bin/grade
	$(GO) build -o bin/ ./cmd/grade

install: ## install grade in ~/go/bin, or in GOBIN
	GOWORK=off $(GO) run ./cmd/install

grade: build ## grade the two bundled servers, a correct one and one with a bug
	@echo '== a correct server: every test must pass'
	bin/grade grader/testdata/correct
	@echo
	@echo '== a server that forgets its vote: tests must fail (exit code 1)'
	@bin/grade grader/testdata/example-bug; code=$$?; \
		if [ $$code -ne 1 ]; then echo "expected exit code 1, found $$code"; exit 1; fi
	@echo
	@echo 'Both verdicts are as expected.'

SYSTEMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
release: ## build an archive of grade for each of SYSTEMS, in bin/release
	@rm -rf bin/release; mkdir -p bin/release
	@for t in $(SYSTEMS); do \
		os=$${t%/*} arch=$${t#*/} name=grade; [ $$os = windows ] && name=grade.exe; \
		dir=bin/release/grade-$$os-$$arch; mkdir $$dir && cp LICENSE $$dir && cp docs/students/install.md $$dir/README.md && cp docs/students/install.zh.md $$dir; \
		CGO_ENABLED=0 GOOS=$$os GOARCH=$$arch $(GO) build -buildvcs=true -trimpath -ldflags='-s -w' -o $$dir/$$name ./cmd/grade || exit 1; \
		if [ $$os = windows ]; then git archive -o $$dir.zip --prefix=grade-$$os-$$arch/ $$(printf -- '--add-file=%s ' $$dir/*) $$(git mktree </dev/null) || exit 1; fi; \
		tar -C bin/release -czf $$dir.tar.gz grade-$$os-$$arch && rm -r $$dir; \
	done
	@cd bin/release && sha256sum grade-* >SHA256SUMS && cat SHA256SUMS

## Tests
.PHONY: test check test-all tools hostile soak lint typecheck fmt cross

# The tests compile several hundred servers, so they get a larger cache that is separate from the user's.
export TEST_CACHE := $(or $(TEST_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/raftlab-tests)
$(TESTING): export XDG_CACHE_HOME = $(TEST_CACHE)
SANDBOX = github.com/raftlab/raftlab/internal/sandbox
BIG_CACHE = -X=$(SANDBOX)/cache.megabytes=3000

# go vet is off because `make lint` runs it.
GO_TEST_CACHED = $(GO) test -vet=off -timeout 0 -ldflags=$(BIG_CACHE)
# Go's test cache doesn't track the files that a test passes to another program. Only the quick tests declare those
# files (see testkit.DependOn), so the long tests disable the cache with -count=1.
GO_TEST = $(GO_TEST_CACHED) -count=1
# TABLE checks grader/testdata/verdicts.txt. It caches machine code only per function, as whole modules take 11 GB.
TABLE = $(GO_TEST) -ldflags="$(BIG_CACHE) -X=$(SANDBOX)/host.onlyFunctions=yes" ./grader/internal/acceptance -run ^TestVerdicts$$

# These targets run all cases of each test (see internal/dev/tier).
test-all hostile soak verdicts: export RAFTLAB_TEST_ALL = 1

bin/runtests: bin/wazero/go.work $(wildcard internal/dev/runtests/*.go internal/dev/tier/*.go)
	@$(GO) build -o $@ ./internal/dev/runtests

test: bin/runtests ## run the quick Go tests, and each command and lab once; needs only Go, and TEST_COUNT=1 ignores cached results
	@bin/runtests 'quick tests: $(GO_TEST_CACHED) $(TEST_COUNT:%=-count=%) -json -short -timeout 30m ./...'

# The steps of `make check`. They run one after the other, because the website's tests have timeouts in wall time.
STEPS = lint site-quick command packages acceptance verdicts site-long
# With all cases, two tests dominate the step acceptance, so each becomes a step. .github/workflows/test-all.yml runs
# each step as a job.
test-all: STEPS := $(patsubst acceptance,renamed races other-acceptance,$(STEPS)) next-go wazero cross
WITH_CPU = $(GO_TEST) -json -exec "\"$$PWD/bin/runtests\" -cpu"
SITE_TEST = $(MAKE) edge && cd site && npm run --silent test:json --
SITE_TOUR = tests/browser/tour.test.ts
SITE_FILES = $(patsubst site/%,%,$(wildcard site/tests/browser/*.test.ts site/tests/long/*.test.ts))
RENAMED_TEST = TestRenamedDesignsAreNotAccused
RACES_TEST = TestValidProgramsHaveNoRaces
STEP_lint = $(MAKE) -j2 -k lint typecheck
STEP_command = $(WITH_CPU) ./grader/cli
STEP_packages = $(WITH_CPU) $$($(GO) list -e ./... | grep -v -e /grader/cli$$ -e /acceptance$$)
STEP_verdicts = $(TABLE) -json
STEP_acceptance = $(WITH_CPU) ./grader/internal/acceptance -skip ^TestVerdicts$$
STEP_renamed = $(WITH_CPU) ./grader/internal/acceptance -run ^$(RENAMED_TEST)$$
STEP_races = $(WITH_CPU) ./grader/internal/acceptance -run ^$(RACES_TEST)$$
STEP_other-acceptance = $(WITH_CPU) ./grader/internal/acceptance -skip "^(TestVerdicts|$(RENAMED_TEST)|$(RACES_TEST))$$"
STEP_site-quick = $(SITE_TEST) tests/unit/*.test.ts tests/edge/*.test.ts $(SITE_TOUR)
STEP_site-long = $(SITE_TEST) $$(../bin/runtests -slice $(filter-out $(SITE_TOUR),$(SITE_FILES)))
# OTHER_GO is the next release, once it has a release candidate. Until then, it is the oldest that grade supports.
OTHER_GO ?= go1.26.8
STEP_next-go = sh .ci/other-go --short $(OTHER_GO)
STEP_wazero = sh .ci/wazero
STEP_cross = $(MAKE) cross
SITE_STEPS = $(filter site-%,$(STEPS))
CHECKS = $(foreach step,$(STEPS),'$(step): $(or $(STEP_$(step)),$(error There is no step "$(step)"))')

# Speed up the website's build: compress the toolchain at a low Brotli level, and don't stamp the commit into the
# programs, which would rebuild them after each commit.
check test-all: export QUALITY ?= 1
check test-all: export GOFLAGS += -buildvcs=false

# `make check` runs one slice of the long tests, and those that failed last (see internal/dev/tier). This number of
# slices keeps CI within its time (see docs/maintaining.md). .github/workflows/ci.yml has a job for each.
SLICES = 6
SLICE ?= 1
check: export RAFTLAB_SLICE = $(if $(filter all,$(SLICE)),all,$(SLICE)/$(SLICES))
check: export RAFTLAB_COMMIT = $(shell git rev-parse HEAD 2>/dev/null)
# The failures are kept outside the checkout, because CI starts from a fresh clone.
check test-all: export RAFTLAB_FAILURES = $(TEST_CACHE)/failures.txt

check: $(if $(SITE_STEPS),tools) bin/runtests ## run the linters and a slice of the long tests; SLICE=all runs all slices, and STEPS=packages one step
	@bin/runtests $(CHECKS)

test-all: $(if $(SITE_STEPS),tools) bin/runtests ## run the same with all cases, seeds, toolchains and browsers
	@$(if $(SITE_STEPS),sh .ci/firefox && sh .ci/webkit)
	@bin/runtests $(CHECKS)

# A missing program should stop the tests before the long builds.
tools:
	@sh .ci/chromium && sh .ci/nginx

hostile: ## grade the submissions that attack the grader; ATTACKS=regexp selects some, and shows their CPU time and memory
	$(GO_TEST) ./grader/batch -run '^TestHostile$$' $(if $(ATTACKS),-v) -attacks '$(ATTACKS)'

soak: ## search for failures for MINUTES=60: seeds, hunts, mutants, fuzzing, another Go, arm64
	@GO_TEST='$(GO_TEST)' OTHER_GO='$(OTHER_GO)' sh .ci/soak $(or $(MINUTES),60)

STATICCHECK = honnef.co/go/tools/cmd/staticcheck@v0.8.2
ACTIONLINT  = github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
BIOME       = site/node_modules/.bin/biome
GO_FILES    = $$(git ls-files --cached --others --exclude-standard '*.go')

lint: site/node_modules ## run the linters, and check formatting, wording (.ci/words), and that player.html is up to date
	$(BIOME) check --error-on-warnings
	cd site && npm run --silent player -- --check
	@git grep -niP -f .ci/words -- . ':!.ci/words' ':!grader/report/player/player.html'; \
		case $$? in 0) echo 'Use plain words in these lines.'; exit 1 ;; 1) ;; *) exit 1 ;; esac
	@files=$$(gofmt -l $(GO_FILES)); if [ -n "$$files" ]; then echo "run make fmt for:" $$files; exit 1; fi
	$(GO) vet ./...
	$(GO) run $(STATICCHECK) ./...
	@rm -rf bin/workflow; mkdir -p bin/workflow/.git; $(GO) run ./cmd/grade init --ci github bin/workflow >/dev/null
	$(GO) run $(ACTIONLINT) .github/workflows/*.yml \
		docs/instructors/example-course/.github/workflows/course.yml bin/workflow/.github/workflows/*.yml

typecheck: site ## type-check the website, after a build that generates Astro's types
	@rm -rf site/.svelte-check # this cache keeps stale copies of moved components
	cd site && npm run --silent check

fmt: site/node_modules ## format all files
	gofmt -w $(GO_FILES)
	$(BIOME) check --write

cross: ## compile and vet the command for other systems
	@for t in windows/amd64 darwin/arm64 linux/arm64; do \
		echo $$t; GOOS=$${t%/*} GOARCH=$${t#*/} $(GO) build -o /dev/null ./cmd/grade || exit 1; \
		GOOS=$${t%/*} GOARCH=$${t#*/} $(GO) vet ./grader/cli/... \
			./grader/batch ./grader/build ./grader/submission || exit 1; done

## The website
.PHONY: site serve edge edge-dev edge-dry-run

# npm ci would fail if the registry lacks one of the lock file's packages for other platforms, so use npm install.
site/node_modules: site/package-lock.json
	cd site && npm install --no-save --no-audit --no-fund --prefer-offline
	@touch $@

# The website is built again if a setting has changed, or a source is newer than the start of the last build.
SITE_SETTINGS = $$($(GO) version) $(QUALITY) $(SITE_BASE) $(SITE_ORIGIN) $(SITE_SOLUTIONS) \
	$(if $(filter -buildvcs=false,$(GOFLAGS)),,$$(git describe --always --dirty 2>/dev/null))
SITE_SOURCES = go.* docs/README.md docs/students docs/instructors grader internal labs raft wasm site/*.* site/scripts site/src site/public
NOT_SITE_SOURCES = -name testdata -o -name '*_test.go' -o -path site/public/wasm -o -path site/public/toolchain

site: site/node_modules ## build site/dist, unless it is up to date
	@settings="$(SITE_SETTINGS)"; \
	if [ -d site/dist ] && [ "$$settings" = "$$(cat bin/site.built 2>/dev/null)" ] && \
		[ -z "$$(find $(SITE_SOURCES) \( $(NOT_SITE_SOURCES) \) -prune -o -newer bin/site.built -print)" ]; then \
		echo 'site/dist is up to date'; exit; \
	fi; \
	mkdir -p bin site/public/wasm site/public/toolchain && rm -f bin/site.built && echo "$$settings" >bin/site.building && \
	(cd site && npm run wasm && npm run toolchain && npm run build) && mv bin/site.building bin/site.built

serve: site ## build the website and serve it on this machine
	cd site && npm run serve

edge: site ## build the Cloudflare Worker and the website for deployment, in bin/edge
	cd site && npm run edge

edge-dev: edge ## run the Cloudflare Worker and the website locally in workerd
	cd site && npm run edge:dev

edge-dry-run: edge ## show what wrangler would publish (npx fetches wrangler)
	cd wasm/edge && WRANGLER_SEND_METRICS=false npx --yes wrangler@4.180.0 deploy --dry-run --outdir ../../bin/edge/dry-run

## Generated files
.PHONY: golden reports verdicts player pictures clean

# The scripts of grader/cli print the stored reports and the clinic's studies, so those come first.
golden: reports ## rewrite the expected outputs in testdata and in the guides
	$(GO_TEST) ./raft ./grader/submission ./grader/internal/course/intake ./internal/dev/pagetypes -update
	$(GO_TEST) ./grader/batch -run '^Test(UploadCases|RealMoodleFiles|RefusedTablesAndSettings|WordingOfQuestionsAboutTables)$$' -update
	$(GO_TEST) ./grader/internal/acceptance -run '^Test(ExampleBugIsFresh|ClinicRuns|HomeExample|Handouts|Situations)' -update
	$(GO_TEST) ./grader/cli/internal/student -run '^TestSearch' -update
	$(GO_TEST) ./grader/cli -run '^Test(Scripts|Tour|Guides)$$' -update

# Only the packages that import internal/dev/golden know the flag -update.
EXPLAINING_FOLDERS = grader/report grader/explain grader/internal/export
EXPLAINING = $$(git grep --untracked -l internal/dev/golden\" $(EXPLAINING_FOLDERS) | sed 's|\(.*\)/.*|./\1|' | uniq)

reports: ## the quick part of golden: refresh the stored results, and rewrite their reports and the other explanations
	$(GO_TEST) ./grader/internal/acceptance -run '^TestStoredResultsAreFresh$$' -update
	$(GO_TEST) -short $(EXPLAINING) -update

# $(value TESTS) keeps make from expanding a $ in the regular expression.
verdicts: ## regenerate verdicts.txt, runs.txt and the stored results; BUGS=words selects rows by name, TESTS=regexp bugs by test, and AFFECTED=1 those that changed runs affect
	$(TABLE) -update $(if $(AFFECTED),-affected) -bugs '$(BUGS)' -tests '$(value TESTS)'
ifeq ($(BUGS)$(value TESTS),)
	$(GO_TEST) -run '^TestHostile$$' ./grader/batch -update
	$(MAKE) reports
endif

player: site/node_modules ## rebuild player.html, which grade embeds for its HTML replays
	cd site && npm run player

pictures: build site ## retake the screenshots for the README, the manual and link previews, and the article's stills
	sh .ci/chromium
	cd site && npm run --silent pictures

clean: ## remove everything that was built
	rm -rf bin site/dist site/public/toolchain site/public/wasm site/node_modules

## Measurements
.PHONY: bench bench-core

bench: ## time the commands, a class and the browser; BASE=REVISION compares, and RUN=regexp selects (see .ci/bench)
	@sh .ci/bench $(BASE)

bench-core: ## compare package raft with etcd/raft and hashicorp/raft, and measure simulation speed
	cd raft/bench && $(GO) run .
