package main

// A tableRow says which tests a change to some files can affect.
type tableRow struct {
	// paths has patterns for path.Match, separated by spaces. A pattern also matches all files in a folder that it
	// matches. After "**/", it matches the name of a file in any folder.
	paths string
	// targets has arguments for make, separated by semicolons. A value may be one of these:
	//
	//	{package}  the nearest Go package with tests, at or above the file
	//	{name}     the name of the file, without its extension
	//	{tests}    the tests of labs that the .star file declares, or that load it
	//	{rows}     the rows that have changed in the table of verdicts, except for the hostile submissions
	//	{attacks}  the hostile submissions among those rows
	targets string
}

// Every change gets these targets. A Go file or a workflow also gets lint-go.
const commonTargets = "lint-text; test-go"

// A file without a rule gets this target.
const fallbackTarget = "test-all"

const (
	ownTests = "test-packages PACKAGES={package}"
	// engineTests is for code that takes part in every run. The whole table would take too long, so it gets the sample.
	engineTests = "test-tour; test-verdicts QUICK=1; test-grader RUN=ClinicRuns|SameHash; " + ownTests
	// labTests includes the handouts, because they list the limits of each test.
	labTests = "test-verdicts TESTS={tests}; test-grader RUN=Handouts"
)

// table has the rules. The first one that matches a file counts.
var table = []tableRow{
	// Documents.
	{"docs/students/mit-*.md labs/*/handout", "test-docs; test-grader RUN=Differences|Handouts"},
	{"docs/instructors/*/* .github", "test-cmd"},
	{"docs *.md site/README.md LICENSE", "test-docs"},

	// Tests and fixtures. The correct servers have no rule, because all kinds of tests use them.
	{"grader/testdata/verdicts.txt", "test-verdicts BUGS={rows}; hostile ATTACKS={attacks}"},
	{"grader/testdata/bugs* grader/testdata/designs", "test-verdicts BUGS={name}"},
	{"grader/testdata/cases grader/testdata/races* grader/testdata/situations.txt", "test-grader"},
	{"grader/internal/acceptance/*.go grader/internal/acceptance/verdicts", "test-grader; test-verdicts QUICK=1"},
	{"grader/testdata", fallbackTarget},
	{"**/*_test.go grader/internal/acceptance internal/changed", ownTests},

	// The website, and the labs.
	{"site wasm internal/action labs/lessons/toys", "test-types; test-site; " + ownTests},
	{"labs/lessons", "test-tour; test-browser FILES=lessons"},
	{"labs/steps labs/clinic cmd/grade/internal/steps internal/blame", "test-cmd; test-site; test-grader RUN=Clinic|InSteps"},
	{"labs/raft/*.star", labTests + "; test-grader RUN=Situations; test-cmd RUN=ChaptersPassTheirExams"},
	{"labs/*/*.star", labTests},
	{"labs/*/hints.json", "test-docs; test-cmd RUN=Scripts"},
	{"labs/kit", engineTests + "; test-packages PACKAGES=./labs/..."},
	{"labs grader/submission", engineTests + "; test-grader"},

	// The command and the grader.
	{"cmd grader/report internal/progress", "test-tour; test-cmd; " + ownTests},
	{"grader/latent.go grader/batch/latent.go", "test-batch; test-grader RUN=Latent; " + ownTests},
	{"grader/batch internal/coursefile", "test-batch; hostile; test-packages PACKAGES=./cmd/grade"},
	{"grader/debug grader/editor grader/live grader/vet", "test-tour; test-cmd RUN=Scripts; " + ownTests},
	{"grader/race grader/races.go grader/internal/analysis/racedetector", "test-grader RUN=Race; test-cmd RUN=Scripts; " + ownTests},
	{
		// These explain a failure, but change no run. A few tests show whether they accuse a correct server.
		"grader/internal/analysis/activity grader/internal/analysis/diagnosis grader/internal/analysis/roles grader/internal/analysis/exectrace grader/internal/analysis/timeline internal/explain",
		"test-verdicts BUGS=bugs,ruler/; test-verdicts BUGS=correct/,designs/ TESTS=walk|duels|old_leader|outdated; " +
			"test-grader RUN=Reports|Sentences|Explanations|AdviceNames; " + ownTests,
	},
	{
		"grader/build grader/internal/sandbox/host grader/internal/sandbox/goruntime",
		engineTests + "; hostile; test-packages PACKAGES=./grader/internal/acceptance/compare",
	},
	{"grader raft", engineTests},
}
