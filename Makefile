# make grade and make test do all the set-up. make help lists the other targets.

export GO ?= go
ifeq ($(shell command -v $(GO)),)
$(error Install Go 1.26 or newer: https://go.dev/dl)
endif
SEEDS ?= 1000
SHARE ?= 1/1
FIRST ?= 1
export GOTOOLCHAIN = local
# With -trimpath a second clone finds in Go's cache what the first one compiled.
export GOFLAGS += -trimpath
export GOROOT := $(shell $(GO) env GOROOT)

SITE_TESTS = test-tour test-types test-site test-browser test-edge test-page-long
GO_TESTS = test-go test-docs test-cmd test-go-all test-packages test-grader test-batch test-verdicts test-renamed \
	test-toolchains timings verdicts hostile golden seeds power rates renamed hunts mutants combinations

# These targets use a wazero that compiles students' code to faster machine code. lint shares their compiled packages.
FAST = build install release lint lint-go test-changed $(SITE_TESTS) $(GO_TESTS) soak
$(FAST): bin/wazero/go.work
$(FAST): export GOWORK = $(CURDIR)/bin/wazero/go.work
bin/wazero/go.work: go.mod $(shell find grader/internal/sandbox/host/fastwazero -type f)
	GOWORK=off $(GO) run ./grader/internal/sandbox/host/fastwazero $(@D)

# The Go tests compile several hundred servers. They keep them apart from the user's, in a cache with room for all.
export TEST_CACHE := $(or $(TEST_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/raftlab-tests)
export GOCACHE := $(shell $(GO) env GOCACHE)
$(GO_TESTS): export XDG_CACHE_HOME = $(TEST_CACHE)
BIG_CACHE = -X=github.com/raftlab/raftlab/grader/internal/sandbox/cache.megabytes=3000

# Go's test cache doesn't see the files that a test hands to another program, so it stays off. lint runs go vet.
TEST_FLAGS = -count=1 -vet=off -timeout 0
GO_TEST = $(GO) test -ldflags=$(BIG_CACHE) $(TEST_FLAGS)
ACCEPTANCE = $(GO_TEST) ./grader/internal/acceptance

# The table of verdicts keeps no machine code of whole modules, which would need 11 GB.
ONLY_FUNCTIONS = -X=github.com/raftlab/raftlab/grader/internal/sandbox/host.onlyFunctions=yes
# With value, make leaves a $ in the regular expression alone.
TABLE = $(GO) test -ldflags='$(BIG_CACHE) $(ONLY_FUNCTIONS)' $(TEST_FLAGS) ./grader/internal/acceptance \
	-run '^TestVerdicts$$' -bugs '$(BUGS)' -tests '$(value TESTS)' -quick=$(or $(QUICK),0)

# Runs two targets at a time, and continues after a failure. Both need the patched wazero, so list it as a prerequisite.
IN_PAIRS = $(MAKE) --no-print-directory -j2 -k

# The targets that help lists.
EVERYDAY = build install grade serve test test-changed test-go test-site test-all test-matrix soak lint fmt golden verdicts bench clean help-all

.PHONY: help help-all
help: ## list the main targets
	@for t in $(EVERYDAY); do printf '  %-12s ' $$t; sed -n "s/^$$t:.*## //p" Makefile; done
help-all: ## list all targets
	@awk -F ':.*## ' '/^## / { print "\n" substr($$0, 4) } /^[a-z0-9-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

## The command

.PHONY: build
build: ## build bin/grade
	$(GO) build -o bin/ ./cmd/grade

.PHONY: install
install: ## install grade in Go's folder for commands
	$(GO) install ./cmd/grade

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

## Quick tests: those that compile no server, and two tours

.PHONY: test
test: bin/wazero/go.work ## the tests that compile no server, a tour of the commands, and one of the website
	+@$(IN_PAIRS) test-tour test-go

# Compiling servers is what makes tests slow, and their number is the same on every machine.
MAX_SERVERS = 22
TALLY = $(CURDIR)/bin/servers

.PHONY: test-go
test-go: ## only the Go tests that compile no server, and the tour of the commands
	@rm -rf '$(TALLY)' && mkdir '$(TALLY)'
	$(GO) test -ldflags='$(BIG_CACHE) -X "github.com/raftlab/raftlab/grader/build.tallyDir=$(TALLY)"' \
		-count=1 -vet=off -timeout 30m -short ./...
	@servers=$$(ls '$(TALLY)' | wc -l); echo "The tests compiled $$servers servers. The budget is $(MAX_SERVERS)."; \
		[ $$servers -gt 0 ] && [ $$servers -le $(MAX_SERVERS) ] || \
		{ echo 'Call tier.Long in the new test, or use a server that the tour has already.'; exit 1; }

# Tests need the toolchain's compressed copies, but not small ones. Their programs don't contain the
# commit, because each commit would rebuild them.
$(SITE_TESTS): export QUALITY ?= 1
$(SITE_TESTS): export GOFLAGS += -buildvcs=false

.PHONY: test-tour
test-tour: site ## only the website's tests that compile no server, and its tour
	sh .ci/chromium
	cd site && npm run --silent test:quick

.PHONY: timings
timings: ## the 30 slowest of the quick Go tests, in seconds
	$(GO_TEST) -short -p 1 -parallel 1 -v ./... >bin/timings.log
	@sed -n 's/^ *--- PASS: \(.*\) (\(.*\)s)$$/\2 \1/p' bin/timings.log | sort -rn | head -n 30

## Thorough tests: every deterministic case once

.PHONY: test-all
test-all: bin/wazero/go.work ## lint, types, the table of verdicts, and every other deterministic case once
	+@$(IN_PAIRS) test-verdicts lint test-types hostile test-site test-grader test-cmd test-batch test-go-all

# internal/changed/table.go says which files select which targets.
.PHONY: test-changed
test-changed: ## the tests that the files changed since BASE=main can affect; DRY=1 only prints the commands
	@$(GO) run ./internal/changed -base '$(or $(BASE),main)' -n=$(or $(DRY),0)

STATICCHECK = honnef.co/go/tools/cmd/staticcheck@v0.8.2
ACTIONLINT  = github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
BIOME       = site/node_modules/.bin/biome
GO_FILES    = $$(git ls-files --cached --others --exclude-standard '*.go')

.PHONY: lint
lint: lint-go lint-text ## find mistakes, unformatted files, an old player, and words that we avoid (.ci/words)

.PHONY: lint-text
lint-text: site/node_modules ## only the linters for the website and for words
	$(BIOME) check --error-on-warnings
	cd site && npm run --silent player -- --check
	@git grep -niP -f .ci/words -- . ':!.ci/words' ':!grader/report/player/player.html'; \
		case $$? in 0) echo 'Use plain words in these lines.'; exit 1 ;; 1) ;; *) exit 1 ;; esac

.PHONY: lint-go
lint-go: ## only the linters for Go and for workflows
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
TOOLCHAINS = TestASavedFailureIsTheSameRunAfterARebuild|TestGoInstall|TestReleaseArchive|TestGoTestsMatchNativeGo

.PHONY: test-verdicts
test-verdicts: ## the table of verdicts; BUGS=words, TESTS=regexp, QUICK=1 and SHARE=2/12 narrow it
	$(TABLE) -share $(SHARE)

.PHONY: hostile
hostile: ## the table's hostile submissions; ATTACKS=regexp selects some, and shows their CPU time and memory
	$(GO_TEST) ./grader/batch -run '^TestHostile$$' $(if $(ATTACKS),-v -attacks '$(ATTACKS)')

.PHONY: test-grader
test-grader: ## the other acceptance tests: course years, clinic cases, handouts, unseen mistakes; takes RUN=regexp
	$(ACCEPTANCE) -run '$(value RUN)' -skip '^(TestVerdicts|$(RENAMED))$$'

.PHONY: test-cmd
test-cmd: ## the command: scripts, semesters, guides, the queue, the steps; takes RUN=regexp
	$(GO_TEST) -run '$(value RUN)' -skip '^($(TOOLCHAINS))$$' ./cmd/...

.PHONY: test-docs
test-docs: ## only the commands, examples and links in the guides; test-grader has the table of differences
	$(GO_TEST) -run 'Guide|Docs|README' ./cmd/grade ./grader/batch

.PHONY: test-batch
test-batch: ## the batch and its packages, except for the hostile submissions
	$(GO_TEST) -skip '^TestHostile$$' ./grader/batch/...

.PHONY: test-go-all
test-go-all: ## all other Go packages
	$(GO_TEST) -skip '^($(TOOLCHAINS))$$' $$($(GO) list ./... | grep -v -e '/acceptance$$' -e /grader/batch -e /cmd/)

.PHONY: test-packages
test-packages: ## the quick and the long tests of PACKAGES='./grader/sim ./labs/...'
	$(GO_TEST) -skip '^($(TOOLCHAINS))$$' $(or $(PACKAGES),$(error Name the packages, such as PACKAGES=./grader/sim))

.PHONY: test-types
test-types: site ## the types of the website, which include those that Astro generates
	@rm -rf site/.svelte-check # it keeps the files of components that have moved
	cd site && npm run --silent check

.PHONY: test-site test-pages test-coding
test-site: edge ## the website's tests in Node.js, Chromium and workerd
	sh .ci/chromium
	sh .ci/nginx
	cd site && npm test
test-pages: test-site
test-coding: test-site

.PHONY: test-browser
test-browser: site ## only the website's tests in Chromium, or those in FILES='lessons home'
	sh .ci/chromium
ifeq ($(filter nginx,$(or $(FILES),nginx)),nginx)
	sh .ci/nginx
endif
	cd site && npm run $(if $(FILES),test:files -- $(FILES:%=tests/browser/%.test.ts),test:browser)

.PHONY: test-edge
test-edge: edge ## only the Worker's tests in workerd and Chromium
	sh .ci/chromium
	cd site && npm run test:edge

## The matrix: known cases in other configurations

.PHONY: test-matrix
test-matrix: bin/wazero/go.work ## known cases with other names, systems, toolchains and browsers
	+@$(IN_PAIRS) test-page-long test-renamed test-toolchains test-wazero cross

.PHONY: test-renamed
test-renamed: ## each correct Raft with other names for its RPCs and fields; takes BUGS and SHARE
	$(ACCEPTANCE) -run '^$(RENAMED)$$' -bugs '$(BUGS)' -share $(SHARE)

.PHONY: test-toolchains
test-toolchains: ## other builds of the command, go install, the release archive, and Go's own test programs
	$(GO_TEST) -run '^($(TOOLCHAINS))$$' ./...

.PHONY: test-wazero
test-wazero: ## wazero's own tests on our copy; the hostile servers and the comparison with native Go on the original
	sh .ci/wazero

.PHONY: test-page-long
test-page-long: edge ## the website, or SHARE=2/4 of it: both languages, planted bugs, hostile requests, Firefox
	sh .ci/chromium
	sh .ci/firefox
	cd site && SHARE=$(SHARE) npm run test:long

.PHONY: edge-hostile
edge-hostile: edge ## only the 1000 hostile requests to the Worker
	cd site && npm run --silent edge:hostile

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
worlds: ## the Raft core in 10,000 random clusters, and every bug planted into it
	$(GO) test -count=1 -timeout 0 -run '^TestRandomFaults$$' ./raft -seeds 10000
	$(GO) test -count=1 -timeout 0 -v -run '^TestPlantedBugs$$' ./raft -allbugs

.PHONY: seeds
seeds: ## no false alarm: the correct programs of every lab with SEEDS seeds from FIRST; takes BUGS and SHARE
	$(ACCEPTANCE) -v -run '^Test(Verdicts|CorePassesEveryTest)$$' -bugs '$(or $(BUGS),correct/)' -first $(FIRST) -seeds $(SEEDS) -share $(SHARE)

.PHONY: power
power: ## grade each planted bug anew, and check all explanations; takes FIRST, BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestVerdicts$$' -search -bugs '$(or $(BUGS),$(ALL_BUGS))' -first $(FIRST) -share $(SHARE)
ALL_BUGS = bugs,ruler/

.PHONY: rates
rates: ## how many of ten default gradings find each planted safety bug; takes FIRST, BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestRates$$' -soak -bugs '$(BUGS)' -first $(FIRST) -share $(SHARE)

.PHONY: renamed
renamed: ## planted bugs keep their rule and line when RPCs and fields have meaningless names; takes BUGS and SHARE
	$(ACCEPTANCE) -v -run '^TestRenamedBugs' -soak -bugs '$(BUGS)' -share $(SHARE)

.PHONY: combinations
combinations: ## every test of each valid program with the race detector, and with recorded variables for each bug
	$(ACCEPTANCE) -v -run '^Test(ValidProgramsHaveNoRaces|RecordingChangesNoRun)$$' -soak

.PHONY: hunts
hunts: ## grade hunt finds planted bugs, and nothing in correct servers
	$(ACCEPTANCE) -v -run '^TestHunt' -soak -scenarios 1000

.PHONY: native
native: ## every planted bug fails in the editor's debugger as in the sandbox
	$(GO) test -count=1 -timeout 0 -v -run 'TestPlantedBugsFailNatively|TestNativeRunsNeedTheRecording' ./grader/live -soak

.PHONY: mutants
mutants: ## test MUTANTS=20 small mistakes in each correct server, or in those in PROGRAMS=DIRS: how many are found?
	$(ACCEPTANCE) -v -run '^TestMutants$$' -mutants $(or $(MUTANTS),20) $(if $(PROGRAMS),-programs '$(PROGRAMS)')

.PHONY: fuzz
fuzz: ## run every fuzz target for FUZZTIME (20s)
	@for p in $$($(GO) list ./...); do \
		for f in $$($(GO) test -list '^Fuzz' $$p | grep '^Fuzz'); do \
			echo "== $$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $${FUZZTIME:-20s} -fuzzminimizetime 20x $$p || exit 1; \
		done; done

## The website

# Not npm ci: the lock file names packages for other systems that a registry
# may not have, and npm ci then refuses to begin.
site/node_modules: site/package-lock.json
	@node -e 'process.exit(parseInt(process.versions.node) < 20 ? 1 : 0)' && npm --version >/dev/null || \
		{ echo 'The website and the tests need Node 20 or newer, with npm: https://nodejs.org'; exit 1; }
	cd site && npm install --no-save --no-audit --no-fund --prefer-offline
	@touch $@

# The website is built again if a setting has changed, or a source is newer than the start of the last build.
SITE_SETTINGS = $$($(GO) version) $(QUALITY) $(SITE_BASE) $(SITE_ORIGIN) $(SITE_SOLUTIONS) \
	$(if $(filter -buildvcs=false,$(GOFLAGS)),,$$(git describe --always --dirty 2>/dev/null))
SITE_SOURCES = go.* cmd/grade/internal/steps grader internal labs raft wasm site/*.* site/scripts site/src site/public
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
edge: site ## build the Worker and the website for Cloudflare: bin/edge
	cd site && npm run edge

# The website's scripts use the native cluster to prepare runs.
.PHONY: replay
replay:
	$(GO) build -o bin/ ./wasm/cluster/replay

.PHONY: screenshots
screenshots: site replay ## take pictures of the pages, on desktop and phone, light and dark: bin/screenshots
	sh .ci/chromium
	cd site && npm run --silent screenshots

.PHONY: edge-dev
edge-dev: edge ## run the Worker and the website in workerd on this machine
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
verdicts: ## rewrite the table of verdicts, or the rows with BUGS=words, or the bugs' rows with TESTS=regexp
	$(TABLE) -update
ifeq ($(BUGS)$(value TESTS)$(QUICK),)
	$(GO_TEST) -run '^TestHostile$$' ./grader/batch -update
endif

.PHONY: player
player: site/node_modules ## rebuild the player in the command's HTML report
	cd site && npm run player

.PHONY: pictures
pictures: build site ## take the pictures of the README, the manual and link previews again
	sh .ci/chromium
	cd site && npm run --silent pictures

.PHONY: figure16
figure16: ## the Raft paper's Figure 16 in virtual time: tables, and bin/figure16.svg
	@mkdir -p bin
	$(GO) run ./raft/figure16 -o bin/figure16.svg

.PHONY: release
SYSTEMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64
release: ## the command for each of SYSTEMS, packed, in bin/release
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

.PHONY: bench-batch
bench-batch: ## grade 200 submissions: rate, growth, memory; MINUTES=10 stops early, the next run continues
	$(GO) test -count=1 -timeout 0 -v -run '^TestBenchBatch$$' ./grader/batch -folder '$(CURDIR)/bin/bench-batch' -minutes $(or $(MINUTES),600)

.PHONY: bench-core
bench-core: ## the core compared with etcd/raft and hashicorp/raft, and simulation speed
	cd raft/bench && $(GO) run .

.PHONY: bench-page
bench-page: site replay ## the coding pages: downloads, seconds to a verdict and to a type error, the live cluster
	sh .ci/chromium
	cd site && npm run --silent bench:page

.PHONY: bench-edge
bench-edge: edge replay ## the Worker's routes compared with a hello-world Worker, and its size
	cd site && npm run --silent bench:edge

.PHONY: measure-page
measure-page: site replay ## the website's size, frames per second, and simulation speed
	sh .ci/chromium
	cd site && npm run measure

.PHONY: lighthouse
lighthouse: site ## Lighthouse scores (npx fetches Lighthouse)
	sh .ci/chromium
	cd site && npm run lighthouse

.PHONY: cover-core
cover-core: ## test coverage of the core: at least 95 %
	@$(GO) test -count=1 -cover -coverprofile=/dev/null ./raft | tee /dev/stderr | \
		awk '/coverage:/ { sub("%", "", $$5); if ($$5 < 95) { print "below 95 %"; exit 1 }; found = 1 } END { if (!found) exit 1 }'
