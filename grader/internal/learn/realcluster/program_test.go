package realcluster_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

func finishedSteps() steps.Files { return steps.Folder(len(steps.All()), "en") }

func TestFoldersPassVet(t *testing.T) {
	tier.Long(t)
	// Another system needs its own build of the standard library, so it is left to make test-all, like make cross.
	systems := tier.Pick([]string{runtime.GOOS}, []string{"linux", "windows", "darwin"})

	// These skeletons include those of the labs that they build on.
	for _, files := range []steps.Files{finishedSteps(), solved(t, "lock"), solved(t, "shardkv")} {
		dir := write(t, files)
		for _, goos := range systems {
			runGo(t, dir, []string{"GOOS=" + goos}, "vet", "./...")
		}
	}
}

// A learner who has changed an earlier release's program still gets today's store, and today's files instead of stubs.
func TestAdditionsCompileWithAnEarlierProgram(t *testing.T) {
	tier.Long(t)
	files := edited(t, outdated(t), "main.go", "7400", "7500")
	delete(files, realcluster.StoreFile)
	for name := range realcluster.StubHashes {
		files[name] = skeleton(t, "raft")[name]
	}
	additions, err := realcluster.Additions(files)
	must(t, err)
	maps.Copy(files, additions)
	runGo(t, write(t, files), nil, "build", "./...")
}

func TestEachStepCompiles(t *testing.T) {
	tier.Long(t)
	// The program only needs raft.Make, which no step changes, so make check tries a sample.
	for done := 0; done < len(steps.All()); done += tier.Pick(5, 1) {
		// With several packages, go build links nothing.
		runGo(t, write(t, steps.Folder(done, "en")), nil, "build", "./...")
	}
}

func TestDesignsSurviveKills(t *testing.T) {
	tier.Long(t)
	designs := map[string]steps.Files{"steps": finishedSteps()}
	for _, name := range []string{"actor", "beginner", "polling", "pure"} {
		designs[name] = solved(t, "raft", "variants/"+name)
	}

	for name, files := range designs {
		t.Run(name, func(t *testing.T) {
			term := startCluster(t, build(t, files, "."))
			term.commit("one")
			leader := term.leader()
			term.kill9(leader)
			term.commit("two")

			term.restart(leader)
			term.kill9(0, 1, 2)
			term.restart(0, 1, 2)
			restarted := term.seen
			term.commit("three")

			term.seen = restarted
			for server := range 3 {
				term.await(`(?s)S%d \| applied \d+: one$.*S%[1]d \| applied \d+: two$.*S%[1]d \| applied \d+: three$`, server)
			}
		})
	}
}

func TestStatusShowsTheLogIfRaftTellsIt(t *testing.T) {
	tier.Long(t)
	files := solved(t, "raft", "correct")
	files["raft/status.go"] = `package raft

func (rf *Raft) LogStatus() (length, commitIndex int) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.lastIndex(), rf.commitIndex
}`
	term := startCluster(t, build(t, files, "."))
	term.commit("one")
	old := term.cutLeader()
	term.enter("@%d old news", old)
	term.awaitStatus(old, `^term \d+, log length 2, commit index 1, believes that it leads, is cut off$`)
}

func TestUnfinishedCodeNamesTheNextPart(t *testing.T) {
	tier.Long(t)
	correct := solved(t, "raft", "correct")
	for _, c := range []struct {
		name       string
		files      steps.Files
		line, want string
	}{
		{"skeleton", solved(t, "raft"), "", "part 1 next: election"},
		{"first step", steps.Folder(0, "en"), "hello", "part 1 next: election"},
		{"only elections", steps.Folder(10, "en"), "hello", "part 2 next: agreement"},
		{"nothing saved", edited(t, correct, "raft/persist.go", "rf.persister.Save(w.Bytes(), rf.snapshot)", ""),
			"hello", "part 3 next: persistence"},
		{"skeleton of kv", solved(t, "kv", "correct"), "put a b", "part 1 next: service"},
		{"no snapshots",
			edited(t, solved(t, "kv", "correct", "correct-kv"), "kv/server.go", "kv.maxraftstate > 0", "false"),
			"put a " + strings.Repeat("b", 20000), "part 3 next: snapshots"},
		{"lower-case field",
			edited(t, correct, "raft/election.go", "type RequestVoteArgs struct {", "type RequestVoteArgs struct {\nround int"),
			"", "labgob error: lower-case field round of RequestVoteArgs in RPC or persist/snapshot will break your Raft"},
	} {
		t.Run(c.name, func(t *testing.T) {
			term := startCluster(t, build(t, c.files, "."))
			// On a busy machine, the first diagnosis can come before the servers are up, so ask again.
			for try := 0; !strings.Contains(term.text(), c.want); try++ {
				if try == 10 {
					t.Fatalf("no output has %q", c.want)
				}
				term.enter("%s", c.line)
				term.await(`%s|still waiting|majority|may or may not`, c.want)
				c.line = cmp.Or(c.line, "hello")
			}
		})
	}
}

// A finished Raft that counts votes only when a reply arrives has no leader in a cluster of one.
func TestClusterOfOneNamesTheReason(t *testing.T) {
	tier.Long(t)
	term := start(t, build(t, steps.Folder(0, "en"), "."), t.TempDir(), freeAddrs(1))
	term.await(`S0 is process`)
	term.enter("hello")
	term.await(`A single server must count its vote`)
}

func TestInsideTheFolder(t *testing.T) {
	tier.Long(t)
	source, err := os.ReadFile("testdata/inside_test.go")
	must(t, err)
	files := edited(t, finishedSteps(), "labrpc/labrpc.go", "32 << 20", "1000")
	files["inside_test.go"] = string(source)
	runGo(t, write(t, files), nil, "test", "-vet=off", "-timeout", hang.String(), ".")
}

func TestStore(t *testing.T) {
	tier.Long(t)
	program := build(t, solved(t, "kv", "correct", "correct-kv"), ".")
	term := startCluster(t, program)
	answers := func(line, want string) {
		t.Helper()
		term.enter("%s", line)
		term.await(`^%s$`, want)
	}

	answers("get city", "ErrNoKey")
	answers("put city Old Town", "OK")
	answers("put city New", "OK")
	for range 60 {
		answers("append city !", "OK")
	}
	term.seen = 0
	term.await("saved a snapshot")
	term.restart(0, 1, 2)
	answers("get city", `"New!{60}"`)

	old := term.cutLeader()
	term.enter("@%d append city lost", old)
	term.await(`Waiting for S%d`, old)
	answers("append city ?", "OK")
	term.enter("heal")
	term.await(`S%d no longer leads, so "append city lost" may or may not`, old)
	answers("get city", `"New!{60}\?"`)

	// The store's log is of no use to the other service.
	term.input.Close()
	must(t, term.cmd.Wait())
	start(t, program, term.dir, term.addrs, "-raft").commit("a line")
}

func TestRealWorld(t *testing.T) {
	tier.Long(t)
	program := build(t, finishedSteps(), ".")
	for _, test := range []struct {
		name string
		run  func(*testing.T, string)
	}{
		{"no server outlives its parent", testNoOrphans},
		{"servers in separate terminals", testSeparateTerminals},
		{"a command waits for a majority", testMinority},
		{"an old leader loses a write", testOldLeader},
		{"a cut outlasts a restart", testCutAndRestart},
		{"other lines stay commands", testOtherLines},
		{"an unreadable input", testUnreadableInput},
		{"a folder that can't be synced", testUnsyncableFolder},
		{"a port in use", testPortInUse},
		{"an address twice", testAddressTwice},
		{"a second cluster in the folder", testSecondCluster},
		{"a damaged file", testDamagedFile},
		{"a full disk", testFullDisk},
		{"garbage on a port", testGarbage},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, program) })
	}
}

func testNoOrphans(t *testing.T, program string) {
	stop := func(term *terminal, sig os.Signal) {
		term.commit("hello")
		for server := range 3 {
			term.await(`S%d \| applied`, server)
		}

		must(t, term.cmd.Process.Signal(sig))
		for _, addr := range term.addrs {
			if !eventually(func() bool { return isFree(addr) }) {
				t.Errorf("after the signal %v, a server still listens on %s", sig, addr)
			}
		}
	}

	stop(startCluster(t, program), os.Kill)
	if runtime.GOOS == "windows" {
		return
	}
	stop(startCluster(t, "sh", "-c", `"$0" "$@"; exit`, program), os.Kill) // the shell stands for "go run"
	if !signal.Ignored(os.Interrupt) {
		stop(startCluster(t, program), os.Interrupt)
	}
}

func testSeparateTerminals(t *testing.T, program string) {
	dir, addrs := t.TempDir(), freeAddrs(3)
	if other := strings.Replace(addrs[1], "127.0.0.1", "127.0.0.2", 1); isFree(other) {
		addrs[1] = other // macOS has only one loopback address
	}

	var terms []*terminal
	for me := range addrs {
		terms = append(terms, start(t, program, dir, addrs, "-me", fmt.Sprint(me)))
	}
	terms[2].input.Close() // as for a server in the background
	terms[0].commit("one")
	terms[1].commit("two")
	terms[2].await(`(?s)applied \d+: one$.*applied \d+: two$`)
}

func testMinority(t *testing.T, program string) {
	term := startCluster(t, program)
	term.commit("one")
	term.enter("kill 0 S1")
	term.await("S1 has stopped")
	term.enter("two")
	term.await(`still waiting.\n.*majority`)
	term.restart(0)
	term.await(`applied \d+: two$|"two" may or may not`)
	term.commit("three")
}

func testOldLeader(t *testing.T, program string) {
	term := startCluster(t, program)
	term.commit("one")
	old := term.cutLeader()
	term.enter("@%d old news", old)
	term.await(`Waiting for S%d`, old)

	term.commit("new news")
	term.awaitStatus(old, `^term \d+, believes that it leads, is cut off$`)
	term.awaitStatus(term.leader(), `^term \d+, believes that it leads$`)

	// If the old leader had an uncommitted entry, "old news" has a later index than "new news".
	term.commit("more news")
	term.cut()
	term.seen = 0
	term.await(`S%d \| lost "old news"`, old)
	term.await(`S%d \| applied \d+: new news$`, old)
	term.await(`S%d no longer leads, so "old news" may or may not`, old)
	if strings.Contains(term.text(), ": old news") {
		t.Error("a server has applied the write to the old leader")
	}
}

func testCutAndRestart(t *testing.T, program string) {
	term := startCluster(t, program)
	term.commit("one")
	term.cut(0)
	term.restart(0)
	term.awaitStatus(0, "is cut off")

	// A correct Raft must not be called unfinished.
	term.kill9(1)
	term.awaitStatus(1, "doesn't answer")
	term.enter("two")
	term.await(`still waiting`)
	if strings.Contains(term.text()[term.seen:], "unfinished") {
		t.Error("the console blames the code for a cut")
	}

	term.restart(0, 1, 2)
	term.awaitStatus(0, `^term \d+(, believes that it leads)?$`)
	term.commit("three")
}

func testOtherLines(t *testing.T, program string) {
	term := startCluster(t, program)
	for _, c := range []struct{ line, want string }{
		{"help", `(?s)status.*cut 1.*heal.*@1.*kill 1.*restart 1`},
		{"cut", "Add the number of a server"},
		{"cut 0 3", `There is no server "3"`},
		{"@1", `Add the line to send, as in "@1 LINE"`},
		{"@S1 ", `Add the line to send, as in "@S1 LINE"`},
		{"@3 hello", `There is no server "@3"`},
		{strings.Repeat("long ", 1<<20), "longer than 64 KiB"},
	} {
		term.enter("%s", c.line)
		term.await("%s", c.want)
	}
	for _, line := range []string{"status quo", "help me", "heal the world", "@ana hello"} {
		term.commit(line)
	}
	if strings.Contains(term.text(), "long long") {
		t.Error("a part of the long line was applied")
	}
}

func testUnreadableInput(t *testing.T, program string) {
	writeOnly, err := os.OpenFile(filepath.Join(t.TempDir(), "input"), os.O_CREATE|os.O_WRONLY, 0o666)
	must(t, err)
	defer writeOnly.Close()

	cmd := exec.CommandContext(t.Context(), program, "-addrs", strings.Join(freeAddrs(3), ","))
	cmd.Dir, cmd.Stdin = t.TempDir(), writeOnly
	output, err := cmd.CombinedOutput()
	if !strings.Contains(string(output), "Cannot read the next line") {
		t.Errorf("got the error %v, and no reason in the output:\n%s", err, output)
	}
}

// strace makes the sync of the folder fail as in VirtualBox's shared folders.
func testUnsyncableFolder(t *testing.T, program string) {
	if exec.Command("strace", "-o", os.DevNull, "true").Run() != nil {
		t.Skip("needs strace")
	}
	first := startCluster(t, program)
	data := first.dataDir()
	first.input.Close()
	must(t, first.cmd.Wait())

	for errno, want := range map[string]string{"EINVAL": `applied \d+: hello`, "EIO": "cannot save"} {
		term := start(t, "strace", first.dir, first.addrs,
			"-f", "-qq", "-o", os.DevNull, "-P", data, "-e", "trace=fsync", "-e", "inject=fsync:error="+errno, program)
		t.Cleanup(func() { term.input.Close() }) // killing strace doesn't end the program
		if errno == "EINVAL" {
			term.commit("hello")
		}
		term.await("%s", want)
		term.input.Close()
		must(t, term.cmd.Wait())
	}
}

func testPortInUse(t *testing.T, program string) {
	addrs := freeAddrs(3)
	listener, err := net.Listen("tcp", addrs[2])
	must(t, err)
	defer listener.Close()
	expectRefusal(t, start(t, program, t.TempDir(), addrs), addrs[2])
}

// A server with two places in the list would count twice in a majority.
func testAddressTwice(t *testing.T, program string) {
	addrs := freeAddrs(2)
	term := start(t, program, t.TempDir(), append(addrs, addrs[0]))
	term.await(`-addrs.*%s`, addrs[0])
	if term.cmd.Wait() == nil {
		t.Error("want a failure")
	}
}

// expectRefusal checks that the program names a busy address, and ends without starting a server.
func expectRefusal(t *testing.T, term *terminal, addr string) {
	t.Helper()
	term.await(`%s(?s:.*)-addrs`, addr)
	if term.cmd.Wait() == nil || processLine.MatchString(term.text()) {
		t.Error("want a failure before any server starts")
	}
}

func testSecondCluster(t *testing.T, program string) {
	first := startCluster(t, program)
	first.commit("first")
	for server := range 3 {
		first.await(`S%d \| applied`, server)
	}
	expectRefusal(t, start(t, program, first.dir, first.addrs), first.addrs[0])
	expectRefusal(t, start(t, program, first.dir, first.addrs, "-me", "1"), first.addrs[1])

	second := start(t, program, first.dir, freeAddrs(3))
	second.commit("second")
	first.restart(0, 1, 2)
	first.commit("again")
	if strings.Contains(first.text(), ": second") || strings.Contains(second.text(), ": first") {
		t.Error("one cluster has applied the other's command")
	}

	// A server with a typo in its list reaches two servers of the first cluster.
	stranger := start(t, program, first.dir, slices.Concat(freeAddrs(1), first.addrs[1:]), "-me", "0")
	stranger.await("refused Raft.RequestVote.*another cluster")
}

func testDamagedFile(t *testing.T, program string) {
	term := startCluster(t, program)
	term.commit("hello")
	term.await(`S0 \| applied`)
	term.kill9(0)

	file := filepath.Join(term.dataDir(), "S0")
	whole, err := os.ReadFile(file)
	must(t, err)
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	for _, damaged := range [][]byte{{}, whole[:len(whole)-1], flipped, make([]byte, len(whole))} {
		must(t, os.WriteFile(file, damaged, 0o666))
		term.restart(0)
		term.await(`S0 is damaged(?s:.*)S0 has stopped \(exit status 1\)`)
		if now, _ := os.ReadFile(file); !bytes.Equal(now, damaged) {
			t.Fatal("the server has changed the damaged file")
		}
	}
	term.commit("without S0")
}

func testFullDisk(t *testing.T, program string) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("needs /dev/full")
	}
	term := startCluster(t, program)
	term.commit("one")
	term.await(`S0 \| applied`)
	term.kill9(0)
	term.commit("two")

	next := filepath.Join(term.dataDir(), "S0.new")
	os.Remove(next) // the kill may have left one
	must(t, os.Symlink("/dev/full", next))
	term.restart(0)
	term.await(`S0 \| cannot save.*no space left(?s:.*)S0 has stopped \(exit status 1\)`)

	must(t, os.Remove(next))
	term.restart(0)
	restarted := term.seen
	term.commit("three")
	term.seen = restarted
	term.await(`(?s)S0 \| read \d+ bytes.*S0 \| applied \d+: two$`)
}

func testGarbage(t *testing.T, program string) {
	term := startCluster(t, program)
	term.commit("one")
	term.await(`S0 \| applied`)
	id := filepath.Base(term.dataDir())

	garbage := make([]byte, 1000)
	random := rand.NewChaCha8([32]byte{})
	random.Read(garbage)
	conn, err := net.Dial("tcp", term.addrs[0])
	must(t, err)
	defer conn.Close()
	_, err = conn.Write(garbage)
	must(t, err)

	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	post := func(method, cluster string, body []byte) (status int, answer string) {
		request, err := http.NewRequest("POST", "http://"+term.addrs[0]+"/"+method, bytes.NewReader(body))
		must(t, err)
		if cluster != "" {
			request.Header.Set("Sec-Raft-Cluster", cluster)
		}
		response, err := client.Do(request)
		must(t, err)
		defer response.Body.Close()
		text, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(text)
	}
	expect := func(want int, method, cluster string, body []byte) {
		t.Helper()
		if status, answer := post(method, cluster, body); status != want {
			t.Errorf("%s with %.20q: got status %d (%q), want %d", method, body, status, answer, want)
		}
	}

	line := []byte("\x06\x0c\x00\x03web")                 // the string "web" in gob
	expect(http.StatusForbidden, "Lines.Start", "", line) // a web page can't set the header
	expect(http.StatusNotFound, "Raft.Snapshot", id, line)
	expect(http.StatusBadRequest, "Raft.RequestVote", id, line)
	for range 100 {
		random.Read(garbage)
		expect(http.StatusBadRequest, "Raft.AppendEntries", id, garbage)
	}

	// This message announces 256 MiB, and exceeds the limit by one byte.
	huge := append([]byte("\xfc\x10\x00\x00\x00"), make([]byte, 32<<20-4)...)
	if _, answer := post("Lines.Start", id, huge); !strings.Contains(answer, "too large") {
		t.Errorf("got the answer %q, want a refusal of the size", answer)
	}

	term.commit("two")
	term.await(`S0 \| applied \d+: two$`)
	if strings.Contains(term.text(), ": web") {
		t.Error("a refused line was applied")
	}
	expect(http.StatusOK, "Lines.Start", id, line)
}
