package acceptance

import (
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/corpus"
	"github.com/raftlab/raftlab/internal/derived"
)

// A fixture is a program with a row in the table of verdicts.
type fixture struct {
	name  string
	lab   string
	files source
	// onReference runs a service on the reference Raft.
	onReference bool

	bug *corpus.Bug // nil for a correct program
	// expectedProperties has the properties that the author of the bug expected it to break.
	expectedProperties []check.Property
	// base is the program without the bug, or nil.
	base source

	// missingParts has the parts whose code isn't written yet. The program passes all parts before the first one.
	missingParts []string
	// passesAnyway has the course's tests in those parts that don't notice the missing code.
	passesAnyway []string
}

// A source lays out a program when a test needs it.
type source func(*testing.T) fs.FS

func folder(dir string) source {
	return func(*testing.T) fs.FS { return os.DirFS("testdata/" + dir) }
}

func checkout(base string) source {
	return func(t *testing.T) fs.FS { return os.DirFS(writeBase(t, base)) }
}

// mit2025 is the correct Raft in a checkout of the course of 2025.
func mit2025(t *testing.T) fs.FS {
	return derived.MIT2025(t, os.DirFS("testdata/correct"))
}

// correctKV is the correct Raft with the correct service and lock on top.
func correctKV(t *testing.T) fs.FS {
	return overlay(t, os.DirFS("testdata/correct"), os.DirFS("testdata/correct-kv"))
}

// etcd lays out go.etcd.io/raft behind the lab's interface, and downloads the module.
func etcd(t *testing.T) fs.FS {
	cmd := exec.Command("go", "mod", "download")
	cmd.Dir, cmd.Env = "testdata/etcd", append(os.Environ(), "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go mod download: %v\n%s", err, out)
	}
	return os.DirFS(cmd.Dir)
}

// with replaces texts in the program. The arguments are pairs of a regular expression, which must match,
// and its replacement.
func (s source) with(pairs ...string) source {
	return func(t *testing.T) fs.FS {
		files := overlay(t, s(t))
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

// stub lets a method return at once, as in a skeleton. method is a regular expression for its type
// and name, such as `Raft\) Start`.
func (s source) stub(method, results string) source {
	return s.with(`(?m)^func \(\w+ \*`+method+`\(.*\{$`, "$0\n\treturn "+results)
}

// fixtures returns all programs, except for the hostile submissions of package batch.
func fixtures(t *testing.T) []fixture {
	list := slices.Concat(correctPrograms(t), unfinishedRafts(), unfinishedServices(), plantedBugs(t), serviceParityPrograms())
	for _, f := range list {
		if f.missingParts == nil && (f.lab == "kv" || f.lab == "lock" || (f.lab == "kvraft" && strings.HasPrefix(f.name, "correct/"))) {
			f.name = f.name + "-on-reference"
			f.onReference = true
			list = append(list, f)
		}
	}
	return list
}

func correctPrograms(t *testing.T) []fixture {
	list := []fixture{
		{name: "correct/raft", lab: "raft", files: folder("correct")},
		{name: "correct/raft-mit2025", lab: "raft", files: mit2025},
		{name: "correct/raft-ruler", lab: "raft", files: folder("ruler/server")},
		{name: "correct/raft-loop", lab: "raft", files: folder("ruler/loop-server")},
		{name: "correct/kv", lab: "kv", files: correctKV},
		{name: "correct/lock", lab: "lock", files: correctKV},
		{name: "correct/kvsrv", lab: "kvsrv", files: correctLock},
		{name: "correct/kvlock", lab: "kvlock", files: correctLock},
		{name: "correct/kvsrv-2026", lab: "kvsrv", files: correctLock2026},
		{name: "correct/kvlock-2026", lab: "kvlock", files: correctLock2026},
		{name: "correct/shardkv-2024", lab: "shardkv", files: correctShards},
		{name: "correct/shardkv-2025", lab: "shardkv", files: correctShards2025},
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
		list = append(list, fixture{name: "designs/" + name, lab: "raft", files: design(name)})
	}
	return list
}

// namesIn lists a folder of testdata, without the extension of archives.
func namesIn(t *testing.T, dir string) (names []string) {
	entries, err := os.ReadDir("testdata/" + dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".txtar"))
	}
	return names
}

// unfinishedRafts returns correct servers whose authors have not begun a part yet.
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

// unfinishedFixture returns a program that lacks the code for some parts. Its name begins with that of its lab.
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
	kv := source(correctKV).with(noSnapshots...)
	// It has no timeouts, remembers no client, and takes any entry at its index for its own.
	trusting := kv.stub(`KVServer\) deposed`, "").with(
		`retryAfter = .*`, "retryAfter = time.Hour",
		`kv\.clients\[op\.Client\] = .*`, "",
		`if w\.op\.Client != .*`, "if false {")
	// Its clerk sends each request once.
	noRetries := source(correctLock).with(`time\.Sleep\(100 \* time\.Millisecond\)`, "time.Sleep(time.Hour)")
	kvraft := checkout("kvraft2025").with(noSnapshots...)
	// Its groups follow the configurations, but begin each new shard without data.
	emptyShards := source(correctShards).with(`if before == 0 && gid == kv\.gid`, "if before != kv.gid && gid == kv.gid")
	noFencing := source(correctShards2025).with(
		`if r\.Num < s\.Num \{`, "if false {",
		`sck\.Put\(changeTo\(next\.Num\), next\.String\(\), 0\)`,
		"_, v, _ := sck.Get(changeTo(next.Num)); sck.Put(changeTo(next.Num), next.String(), v)",
		`sck\.Put\(current, next\.String\(\), version\)`, "_, version, _ = sck.Get(current); $0")
	return []fixture{
		unfinishedFixture("kv", trusting, "faults", "snapshots"),
		unfinishedFixture("kv", kv, "snapshots"),
		unfinishedFixture("lock", source(correctKV).with(`const lease = .*`, "const lease = time.Hour"), "leases"),
		unfinishedFixture("kvsrv", noRetries, "faults"),
		unfinishedFixture("kvlock", noRetries, "loss"),
		unfinishedFixture("kvraft-2024", checkout("kvraft2024").with(noSnapshots...), "snapshots"),
		unfinishedFixture("kvraft-2025", kvraft.stub(`Clerk\) Put`, `""`).stub(`Clerk\) Get`, `"", 0, ""`), "service", "rsm_snapshots", "snapshots"),
		unfinishedFixture("kvraft-2025", kvraft, "rsm_snapshots", "snapshots"),
		unfinishedFixture("shardkv-2024", emptyShards, "shards"),
		unfinishedFixture("shardkv-2025", source(correctShards2025).stub(`ShardCtrler\) ChangeConfigTo`, ""), "shards", "recovery", "fencing").
			withPassingTests("shards/init_query", "shards/one_group", "fencing/rivals", "fencing/rivals_unreliable"),
		unfinishedFixture("shardkv-2025", noFencing.with(`InitController\(\) \{.*`, "InitController() {}"), "recovery", "fencing").
			withPassingTests("recovery/group_down"),
		unfinishedFixture("shardkv-2025", noFencing, "fencing").withPassingTests("fencing/returns", "fencing/clerks"),
	}
}

// design returns a correct design. The one named plain is testdata/correct.
func design(name string) source {
	if name == "plain" {
		return folder("correct")
	}
	return func(t *testing.T) fs.FS { return os.DirFS(writeCase(t, "../designs/"+name)) }
}

// bugsOf returns the bugs of a set. Most sets are folders.
func bugsOf(t *testing.T, set string) []corpus.Bug {
	if set == "bugs-in/saved-commit" { // the check of §5.4.2 is off for this design, so other checks must find these
		return []corpus.Bug{bugNamed(t, "commit-quorum-too-small"), bugNamed(t, "commit-without-followers"), bugNamed(t, "commits-old-term")}
	}
	return bugsIn(t, set)
}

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
		{"bugs-kv", correctKV},
		{"bugs-kvlock", correctLock},
		{"bugs-shardkv", correctShards},
	}
	for _, name := range namesIn(t, "bugs-in") {
		sets = append(sets, bugSet{"bugs-in/" + name, design(name)})
	}
	sets = append(sets, bugSet{"bugs-in/saved-commit", design("saved-commit")})
	for _, set := range sets {
		for _, b := range bugsOf(t, set.dir) {
			base := set.base
			if strings.HasPrefix(b.Edits[0].File, "src/shardkv1/") { // the folder since 2025
				base = correctShards2025
			}
			files := func(t *testing.T) fs.FS {
				files, err := b.Apply(base(t))
				if err != nil {
					t.Fatal(err)
				}
				return files
			}
			labelled := b.Properties
			if strings.HasPrefix(set.dir, "ruler/") { // these were labelled without knowing the tests
				b.Part, b.Properties = "", nil
			}
			list = append(list, fixture{name: set.dir + "/" + b.Name, lab: b.Lab, files: files, bug: &b, expectedProperties: labelled, base: base})
		}
	}
	list = append(list, fixture{
		name: "bugs-shardkv/group-clerk-not-kept", lab: "shardkv", bug: &corpus.Bug{Part: "shards"},
		files:              source(correctShards2026).with("return group, known", "return group, known && false"),
		expectedProperties: []check.Property{check.ClientProgress},
	})
	for _, b := range courseBugs {
		files := func(t *testing.T) fs.FS {
			y := kvraftYear(t, b.year)
			y.edit(t, b.edits)
			return os.DirFS(y.writeSolution(t))
		}
		name := "bugs-kvraft/" + b.year + "-" + strings.ReplaceAll(b.name, " ", "-")
		bug := &corpus.Bug{Part: b.part, Properties: b.properties}
		list = append(list, fixture{name: name, lab: "kvraft", files: files, bug: bug, expectedProperties: b.properties})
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
		{"clerk-gives-up", "faults", `(reply.Version, reply.Err\s+\}\s+)time.Sleep.*`, `${1}return "", 0, rpc.ErrNoKey`},
	} {
		files := source(correctLock).with(b.old, b.new)
		list = append(list, fixture{
			name: "bugs-kvsrv/" + b.name, lab: "kvsrv", files: files, bug: &corpus.Bug{Part: b.part},
			expectedProperties: []check.Property{check.Linearizability},
		})
	}
	return list
}
