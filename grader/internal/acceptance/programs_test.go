package acceptance

// This file lists the correct, unfinished and buggy programs whose expected results are in the table of verdicts,
// testdata/verdicts.txt.

import (
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/labs"
)

// A fixture is a test program whose expected result is a row in the table of verdicts, testdata/verdicts.txt.
type fixture struct {
	name  string // the name of the row, such as "bugs/vote-not-saved"
	lab   string
	files source
	// onReference makes a service run on raftlab's reference Raft instead of the program's own Raft.
	onReference bool

	bug *corpus.Bug // the planted bug, or nil for a correct or unfinished program
	// expectedProperties lists the properties that the bug's author expected it to violate.
	expectedProperties []check.Property
	// base is the program without the bug. If it is nil, the source line in the bug's report isn't checked.
	base source
	// pair is set if the program has a second bug. `bug` is then the one that fails the test, and `base` has the other.
	pair *pair

	// missingParts lists the parts of the lab that an unfinished program doesn't implement. The program must pass all
	// parts before the first missing one.
	missingParts []string
	// passesAnyway lists the tests, as "part/test", that may pass although their part isn't implemented. MIT's
	// versions of these tests don't need the missing code either.
	passesAnyway []string
}

// A source produces the files of a program. It is a function so that the work is done only if a test needs the
// program.
type source func(*testing.T) fs.FS

// folder returns the program in a folder of testdata.
func folder(dir string) source {
	return func(*testing.T) fs.FS { return os.DirFS("../../testdata/" + dir) }
}

// checkout returns a correct solution in a copy of MIT's repository. base names the solution, such as "y2024" for the
// Raft of 2024, or "kvraft2025" for the key/value service of 2025.
func checkout(base string) source {
	return func(t *testing.T) fs.FS { return os.DirFS(writeBase(t, base)) }
}

// mit2025 returns the correct Raft in the layout of MIT's course of 2025.
func mit2025(t *testing.T) fs.FS {
	return testkit.MIT2025(t, os.DirFS("../../testdata/correct"))
}

// etcd returns a server that adapts go.etcd.io/raft to the lab's interface. It downloads that module if necessary.
func etcd(t *testing.T) fs.FS {
	cmd := exec.Command("go", "mod", "download")
	cmd.Dir = "../../testdata/etcd"
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go mod download: %v\n%s", err, out)
	}
	return os.DirFS(cmd.Dir)
}

// The method `with` returns a copy of the program in which text is replaced in all files. The arguments alternate
// between a regular expression and its replacement. Each expression must match somewhere. In a replacement, $0 is the
// matched text.
func (s source) with(pairs ...string) source {
	return func(t *testing.T) fs.FS {
		files := solutions.Overlay(t, s(t))
		for pair := range slices.Chunk(pairs, 2) {
			old := regexp.MustCompile(pair[0])
			found := false
			for _, f := range files {
				found = found || old.Match(f.Data)
				f.Data = old.ReplaceAll(f.Data, []byte(pair[1]))
			}
			if !found {
				t.Fatalf("the program doesn't contain %s", old)
			}
		}
		return files
	}
}

// stub makes a method return the given results immediately, as if it were not written yet. `method` is a regular
// expression for the receiver type and the method name, such as `Raft\) Start`.
func (s source) stub(method, results string) source {
	return s.with(`(?m)^func \(\w+ \*`+method+`\(.*\{$`, "$0\n\treturn "+results)
}

// fixtures returns all programs that have a row in testdata/verdicts.txt, except for the rows "hostile/...", which
// package batch tests.
func fixtures(t *testing.T) []fixture {
	list := slices.Concat(correctPrograms(t), unfinishedRafts(), unfinishedServices(), plantedBugs(t), serviceParityPrograms())

	// Some services are graded a second time, on raftlab's reference Raft. That grading has its own row in
	// testdata/verdicts.txt.
	for _, f := range list {
		correctKVRaft := f.lab == "kvraft" && strings.HasPrefix(f.name, "correct/")
		ownService := (f.lab == "kv" || f.lab == "lock") && !strings.HasPrefix(f.name, "bugs-in/")
		if f.missingParts == nil && (ownService || correctKVRaft) {
			f.name += "-on-reference"
			f.onReference = true
			list = append(list, f)
		}
	}
	return append(list, pairedBugs(t, list)...)
}

func correctPrograms(t *testing.T) []fixture {
	list := []fixture{
		{name: "correct/raft", lab: "raft", files: folder("correct")},
		{name: "correct/raft-mit2025", lab: "raft", files: mit2025},
		{name: "correct/raft-ruler", lab: "raft", files: folder("ruler/server")},
		{name: "correct/raft-loop", lab: "raft", files: folder("ruler/loop-server")},
		{name: "correct/kv", lab: "kv", files: solutions.KV},
		{name: "correct/lock", lab: "lock", files: solutions.KV},
		{name: "correct/kvsrv", lab: "kvsrv", files: solutions.Lock},
		{name: "correct/kvlock", lab: "kvlock", files: solutions.Lock},
		{name: "correct/kvsrv-2026", lab: "kvsrv", files: correctLock2026},
		{name: "correct/kvlock-2026", lab: "kvlock", files: correctLock2026},
		{name: "correct/shardkv-2024", lab: "shardkv", files: solutions.Shards2024},
		{name: "correct/shardkv-2025", lab: "shardkv", files: solutions.Shards2025},
		{name: "correct/shardkv-2026", lab: "shardkv", files: correctShards2026},
		{name: "designs/shardkv-retiring-controller", lab: "shardkv", files: retiringController},
		{name: "designs/etcd", lab: "raft", files: etcd},
		{name: "designs/etcd-prevote", lab: "raft", files: source(etcd).with("guarded = false", "guarded = true")},
	}

	for _, year := range []string{"2022", "2024", "2025", "2026"} {
		list = append(list, fixture{name: "correct/kvraft-" + year, lab: "kvraft", files: checkout("kvraft" + year)})
	}
	for _, name := range namesIn(t, "variants") {
		list = append(list, fixture{name: "correct/raft-" + name, lab: "raft", files: folder("variants/" + name)})
	}
	for _, name := range namesIn(t, "designs") {
		// The design of a service starts with the name of its lab, as in "shardkv-lease".
		lab, _, _ := strings.Cut(name, "-")
		if !slices.Contains(labs.Names, lab) {
			lab = "raft"
		}
		list = append(list, fixture{name: "designs/" + name, lab: lab, files: design(name)})
	}
	return list
}

// namesIn returns the names of the entries in a folder of testdata, without the extension ".txtar".
func namesIn(t *testing.T, dir string) (names []string) {
	entries, err := os.ReadDir("../../testdata/" + dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() != ".DS_Store" {
			names = append(names, strings.TrimSuffix(e.Name(), ".txtar"))
		}
	}
	return names
}

// unfinishedRafts returns Raft servers that are correct in the first parts of the lab, and don't implement the later
// ones.
func unfinishedRafts() (list []fixture) {
	for _, style := range []struct {
		name  string
		files source
	}{
		{"raft", folder("correct")},
		{"raft-beginner", folder("variants/beginner")},
		{"raft-actor", folder("variants/actor")},
		{"raft-2024", checkout("y2024")},
		{"raft-thesis", design("thesis")},
	} {
		noSnapshots := style.files.stub(`Raft\) Snapshot`, "")
		noDisk := noSnapshots.stub(`Raft\) (persist|save)`, "")
		noLog := noDisk.stub(`Raft\) Start`, "-1, 0, false")
		list = append(list,
			unfinishedFixture(style.name, noLog, "agreement", "persistence", "partition", "compaction"),
			unfinishedFixture(style.name, noDisk, "persistence", "compaction"),
			unfinishedFixture(style.name, noSnapshots, "compaction"))
	}
	return list
}

// unfinishedFixture returns a fixture for a program that doesn't implement the lab's parts in `lacks`. The name must
// start with the lab's name, as in "raft-actor".
func unfinishedFixture(name string, files source, lacks ...string) fixture {
	lab, _, _ := strings.Cut(name, "-")
	return fixture{name: "stages/" + name + "-before-" + lacks[0], lab: lab, files: files, missingParts: lacks}
}

func (f fixture) withPassingTests(tests ...string) fixture {
	f.passesAnyway = tests
	return f
}

func unfinishedServices() []fixture {
	noSnapshots := []string{`\w+\.maxraftstate > 0`, "false"}
	kv := source(solutions.KV).with(noSnapshots...)

	// This service has no timeouts, doesn't detect duplicate requests, and doesn't check which command was committed
	// at the index that Start returned.
	trusting := kv.stub(`KVServer\) deposed`, "").with(
		`retryAfter = .*`, "retryAfter = time.Hour",
		`kv\.clients\[op\.Client\] = .*`, "",
		`if w\.op\.Client != .*`, "if false {")

	// This clerk waits an hour before a retry, so it effectively sends each request once.
	noRetries := source(solutions.Lock).with(`time\.Sleep\(100 \* time\.Millisecond\)`, "time.Sleep(time.Hour)")
	kvraft := checkout("kvraft2025").with(noSnapshots...)

	// These replica groups follow the configurations, but start each newly assigned shard empty instead of fetching
	// its data.
	emptyShards := source(solutions.Shards2024).with(
		`if before == 0 && gid == kv\.gid`, "if before != kv.gid && gid == kv.gid")

	// This service has no protection against outdated or concurrent controllers.
	noFencing := source(solutions.Shards2025).with(
		`if r\.Num < s\.Num \{`, "if false {",
		`ck\.HasLeft != nil`, "false",
		`sck\.Put\(changeTo\(next\.Num\), next\.String\(\), 0\)`,
		"_, v, _ := sck.Get(changeTo(next.Num)); sck.Put(changeTo(next.Num), next.String(), v)",
		`sck\.Put\(current, next\.String\(\), version\)`, "_, version, _ = sck.Get(current); $0")

	return []fixture{
		unfinishedFixture("kv", trusting, "faults", "snapshots"),
		unfinishedFixture("kv", kv, "snapshots"),
		unfinishedFixture("lock", source(solutions.KV).with(`const lease = .*`, "const lease = time.Hour"), "leases"),
		unfinishedFixture("kvsrv", noRetries, "faults"),
		unfinishedFixture("kvlock", noRetries, "loss"),
		unfinishedFixture("kvraft-2024", checkout("kvraft2024").with(noSnapshots...), "snapshots").
			withPassingTests("snapshots/install", "snapshots/speed"),
		unfinishedFixture("kvraft-2025", kvraft.stub(`Clerk\) Put`, `""`).stub(`Clerk\) Get`, `"", 0, ""`),
			"service", "rsm_snapshots", "snapshots"),
		unfinishedFixture("kvraft-2025", kvraft, "rsm_snapshots", "snapshots").
			withPassingTests("snapshots/install", "snapshots/speed"),
		unfinishedFixture("shardkv-2024", emptyShards, "shards"),
		unfinishedFixture("shardkv-2025", source(solutions.Shards2025).stub(`ShardCtrler\) ChangeConfigTo`, ""),
			"shards", "recovery", "fencing").
			withPassingTests("shards/init_query", "shards/one_group", "shards/groups_down", "shards/answers",
				"fencing/rivals", "fencing/rivals_unreliable"),
		unfinishedFixture("shardkv-2025",
			noFencing.with(`InitController\(\) \{.*`, "InitController() {}"), "recovery", "fencing").
			withPassingTests("recovery/group_down", "recovery/sweep_outage"),
		unfinishedFixture("shardkv-2025", noFencing, "fencing").
			withPassingTests("fencing/returns", "fencing/clerks", "fencing/clerks_unreliable", "fencing/sweep_late"),
	}
}

// design returns the correct program testdata/designs/NAME.txtar. The name "plain" means testdata/correct.
func design(name string) source {
	if name == "plain" {
		return folder("correct")
	}
	return func(t *testing.T) fs.FS { return os.DirFS(writeCase(t, "../designs/"+name)) }
}

// bugsOf returns the planted bugs in the folder testdata/SET. The set "bugs-in/saved-commit" has no folder, and reuses
// bugs from testdata/bugs.
func bugsOf(t *testing.T, set string) []corpus.Bug {
	// The grader normally checks commits against §5.4.2 of the Raft paper, but it can't do so for a server that saves
	// commitIndex. These bugs, planted in such a server, show that other checks still find wrong commits.
	if set == "bugs-in/saved-commit" {
		return []corpus.Bug{
			bugNamed(t, "commit-quorum-too-small"), bugNamed(t, "commit-without-followers"),
			bugNamed(t, "commits-old-term"),
		}
	}

	bugs := bugsIn(t, set)
	if set == "bugs-in/shardkv-push" {
		for _, b := range bugsIn(t, "bugs-shardkv") {
			if slices.Contains(bugsOfBothShardDesigns, b.Name) {
				bugs = append(bugs, b)
			}
		}
	}
	return bugs
}

// bugsOfBothShardDesigns names the bugs in testdata/bugs-shardkv that are also planted in the design that pushes its
// shards. They affect moves, but edit code that both designs share.
var bugsOfBothShardDesigns = []string{
	"configuration-not-in-the-log", "configuration-proposed-once", "configurations-skipped",
	"duplicates-table-stays-behind", "lost-shards-not-in-snapshot", "nothing-served-during-a-change",
	"served-before-the-data-came", "shard-checked-on-arrival-only", "two-groups-serve",
}

// plantedBugs returns a fixture for each bug in testdata, for each of the courseBugs, and for the bugs defined below.
func plantedBugs(t *testing.T) (list []fixture) {
	type bugSet struct {
		dir  string
		base source
	}
	sets := []bugSet{
		{"bugs", folder("correct")},
		{"bugs-beginner", folder("variants/beginner")},
		{"bugs-pure", folder("variants/pure")},
		{"bugs-actor", folder("variants/actor")},
		{"ruler/a", folder("ruler/server")},
		{"ruler/loop", folder("ruler/loop-server")},
		{"bugs-kv", solutions.KV},
		{"bugs-kvlock", solutions.Lock},
		{"bugs-shardkv", solutions.Shards2024},
	}
	for _, name := range namesIn(t, "bugs-in") {
		sets = append(sets, bugSet{"bugs-in/" + name, design(name)})
	}
	sets = append(sets, bugSet{"bugs-in/saved-commit", design("saved-commit")})

	for _, set := range sets {
		for _, b := range bugsOf(t, set.dir) {
			base := set.base
			// MIT introduced the folder shardkv1 in 2025, so a bug that edits this folder needs the solution of 2025.
			if strings.HasPrefix(b.Edits[0].File, "src/shardkv1/") {
				base = solutions.Shards2025
			}
			files := base.withBug(b)

			expected := b.Properties
			if strings.HasPrefix(set.dir, "ruler/") {
				// The folder "ruler" contains benchmark bugs, which were written without knowledge of the lab's tests.
				// A failure therefore counts in any part of the lab, and with any violated property.
				b.Part = ""
				b.Properties = nil
			}
			list = append(list, fixture{
				name: set.dir + "/" + b.Name, lab: b.Lab, files: files, bug: &b, expectedProperties: expected, base: base,
			})
		}
	}

	list = append(list, fixture{
		name: "bugs-shardkv/group-clerk-not-kept", lab: "shardkv", bug: &corpus.Bug{Part: "shards"},
		files:              source(correctShards2026).with("return group, known", "return group, known && false"),
		expectedProperties: []check.Property{check.ClientProgress},
	})

	list = append(list, rsmBugs()...)
	for _, b := range courseBugs {
		files := func(t *testing.T) fs.FS {
			y := solutions.KVRaftYear(t, b.year)
			y.Edit(t, b.edits)
			return os.DirFS(y.WriteSolution(t))
		}
		name := "bugs-kvraft/" + b.year + "-" + strings.ReplaceAll(b.name, " ", "-")
		bug := &corpus.Bug{Part: b.part, Properties: b.properties}
		list = append(list, fixture{
			name: name, lab: "kvraft", files: files, bug: bug, expectedProperties: b.properties,
			base: checkout("kvraft" + b.year),
		})
	}

	for _, b := range []struct{ name, part, old, new string }{
		{"clerk-hides-the-doubt", "faults", "if again && reply", "if again && false && reply"},
		{"clerk-keeps-the-doubt", "faults", `(?s)(\tserver string\n)(.*)again := false; ; again = true(.*)if again &&`,
			"$1\tagain  bool\n$2; ; ck.again = true${3}if ck.again &&"},
		{"versions-ignored", "basic", "e.version != args.Version", "e.version > args.Version"},
		{"get-finds-any-key", "basic", `if !ok \{\s+reply.Err = rpc.ErrNoKey`, "if false && !ok {"},
		{"put-finds-any-key", "basic", "case !ok && args.Version != 0:", "case false && !ok:"},
		{"version-stays", "basic", `args.Value, e.version \+ 1`, "args.Value, 1"},
		{"put-is-sent-once", "faults", `(return reply.Err\s+\}\s+)time.Sleep.*`, "${1}return rpc.OK"},
		{"put-is-sent-twice", "faults", `(return reply.Err\s+\}\s+)time.Sleep.*`, "${1}if again {\nreturn rpc.ErrMaybe\n}"},
		{"clerk-gives-up", "faults", `(reply.Version, reply.Err\s+\}\s+)time.Sleep.*`, `${1}return "", 0, rpc.ErrNoKey`},
	} {
		files := source(solutions.Lock).with(b.old, b.new)
		list = append(list, fixture{
			name: "bugs-kvsrv/" + b.name, lab: "kvsrv", files: files, bug: &corpus.Bug{Part: b.part},
			expectedProperties: []check.Property{check.Linearizability},
		})
	}
	return list
}
