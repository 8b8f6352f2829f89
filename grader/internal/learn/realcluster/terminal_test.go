package realcluster_test

// This file builds learners' folders, and runs their program as a learner does in a terminal.

import (
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

// hang is the time after which a test stops waiting for an event.
const hang = 3 * time.Minute

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFiles(t *testing.T, folder fs.FS) steps.Files {
	files := steps.Files{}
	must(t, fs.WalkDir(folder, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := fs.ReadFile(folder, name)
		files[name] = string(text)
		return err
	}))
	return files
}

func skeleton(t *testing.T, lab string) steps.Files {
	files, _ := labs.Named(lab)
	folder, err := labs.Skeleton(files)
	must(t, err)
	return readFiles(t, folder)
}

// solved returns a lab's folder with the program, and with solutions from grader/testdata.
func solved(t *testing.T, lab string, solutions ...string) steps.Files {
	files := skeleton(t, lab)
	for _, name := range solutions {
		maps.Copy(files, readFiles(t, os.DirFS("../../../testdata/"+name)))
	}
	additions, err := realcluster.Additions(files)
	must(t, err)
	maps.Copy(files, additions)
	return files
}

// outdated returns a solved folder of the lab kv with the program of release 0.14.
func outdated(t *testing.T) steps.Files {
	archive, err := txtar.ParseFile("testdata/release-0.14.txtar")
	must(t, err)
	files := solved(t, "kv", "correct", "correct-kv")
	for _, file := range archive.Files {
		files[file.Name] = string(file.Data)
	}
	return files
}

// edited returns the files with the first occurrence of a text replaced in one of them.
func edited(t *testing.T, files steps.Files, name, old, new string) steps.Files {
	if !strings.Contains(files[name], old) {
		t.Fatalf("%s doesn't contain %q", name, old)
	}
	files = maps.Clone(files)
	files[name] = strings.Replace(files[name], old, new, 1)
	return files
}

func write(t *testing.T, files steps.Files) string {
	dir := t.TempDir()
	must(t, safewrite.Writer{}.Apply(files.AddTo(dir)...))
	return dir
}

// runGo runs the go command without a network.
func runGo(t *testing.T, dir string, env []string, args ...string) {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOPROXY=off", "GOWORK=off", "GOFLAGS=-trimpath -buildvcs=false", "GOTOOLCHAIN=local")
	cmd.Env = append(cmd.Env, env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s go %s: %v\n%s", env, strings.Join(args, " "), err, out)
	}
}

// build compiles a main package of the folder, and returns the program's path.
func build(t *testing.T, files steps.Files, pkg string) string {
	dir := write(t, files)
	program := filepath.Join(dir, "program.exe") // Windows needs the suffix
	runGo(t, dir, nil, "build", "-o", program, pkg)
	return program
}

func isFree(addr string) bool {
	listener, err := net.Listen("tcp", addr)
	return err == nil && listener.Close() == nil
}

// freeAddrs returns addresses on loopback. Their ports are below those that the system gives to outgoing connections,
// so they stay free while a server is down.
func freeAddrs(n int) (addrs []string) {
	for port := 10000 + rand.N(20000); len(addrs) < n; port++ {
		if addr := fmt.Sprintf("127.0.0.1:%d", port); isFree(addr) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// eventually reports whether the condition becomes true before the test counts as hanging.
func eventually(condition func() bool) bool {
	for deadline := time.Now().Add(hang); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

// A terminal runs the program in a folder.
type terminal struct {
	t     *testing.T
	dir   string
	addrs []string
	cmd   *exec.Cmd
	input io.WriteCloser

	mu     sync.Mutex
	output []byte
	seen   int // the length of the output when the last line was typed
}

// startCluster runs a new cluster of three servers.
func startCluster(t *testing.T, program string, flags ...string) *terminal {
	return start(t, program, t.TempDir(), freeAddrs(3), flags...)
}

func start(t *testing.T, program, dir string, addrs []string, flags ...string) *terminal {
	term := &terminal{t: t, dir: dir, addrs: addrs}
	term.cmd = exec.Command(program, append(flags, "-addrs", strings.Join(addrs, ","))...)
	term.cmd.Dir = dir
	term.cmd.Stdout = term
	term.cmd.Stderr = term

	var err error
	term.input, err = term.cmd.StdinPipe()
	must(t, err)
	must(t, term.cmd.Start())

	t.Cleanup(func() {
		term.cmd.Process.Kill()
		term.cmd.Wait()
		// A server that is still saving would keep the test from removing the folder.
		for _, m := range processLine.FindAllStringSubmatch(term.text(), -1) {
			eventually(func() bool { return isFree(addrs[number(m[1])]) })
		}
		if t.Failed() {
			t.Logf("output of %v:\n%s", flags, term.text())
		}
	})
	return term
}

func (term *terminal) Write(b []byte) (int, error) {
	term.mu.Lock()
	defer term.mu.Unlock()
	term.output = append(term.output, b...)
	return len(b), nil
}

func (term *terminal) text() string {
	term.mu.Lock()
	defer term.mu.Unlock()
	return string(term.output)
}

func (term *terminal) enter(format string, args ...any) {
	term.seen = len(term.text())
	_, err := fmt.Fprintf(term.input, format+"\n", args...)
	must(term.t, err)
}

// await waits until the output since the last typed line matches a pattern, and returns the submatches.
func (term *terminal) await(format string, args ...any) (match []string) {
	term.t.Helper()
	pattern := regexp.MustCompile("(?m)" + fmt.Sprintf(format, args...))
	found := eventually(func() bool {
		match = pattern.FindStringSubmatch(term.text()[term.seen:])
		return match != nil
	})
	if !found {
		term.t.Fatalf("no output matches %s", pattern)
	}
	return match
}

// commit types a line until a server applies it. On a busy machine, the leader can change at any time.
func (term *terminal) commit(line string) {
	term.t.Helper()
	for {
		term.enter("%s", line)
		if m := term.await(`applied \d+: %s$|(%[1]q may or may not)`, line); m[1] == "" {
			return
		}
	}
}

var (
	processLine = regexp.MustCompile(`S(\d) is process (\d+)`)
	leaderLine  = regexp.MustCompile(`S(\d) \| leads term (\d+)\n`)
)

func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// leader returns the server that has announced the highest term.
func (term *terminal) leader() (leader int) {
	term.t.Helper()
	if !eventually(func() bool { return leaderLine.MatchString(term.text()) }) {
		term.t.Fatal("no server leads")
	}
	highest := -1
	for _, m := range leaderLine.FindAllStringSubmatch(term.text(), -1) {
		if number(m[2]) > highest {
			leader, highest = number(m[1]), number(m[2])
		}
	}
	return leader
}

// kill9 kills running servers from outside, by the process IDs that the program has printed.
func (term *terminal) kill9(servers ...int) {
	term.t.Helper()
	pids := make(map[int]int)
	for _, m := range processLine.FindAllStringSubmatch(term.text(), -1) {
		pids[number(m[1])] = number(m[2])
	}

	term.seen = len(term.text())
	for _, server := range servers {
		process, err := os.FindProcess(pids[server])
		must(term.t, err)
		must(term.t, process.Kill())
	}
	for _, server := range servers {
		term.await(`S%d has stopped`, server)
	}
}

func (term *terminal) restart(servers ...int) {
	term.t.Helper()
	term.enter("restart %s", strings.Trim(fmt.Sprint(servers), "[]"))
	for _, server := range servers {
		term.await(`S%d is process \d+\n`, server)
	}
}

// cut cuts off the given servers, or heals the network if there are none. It returns when all servers say so.
func (term *terminal) cut(servers ...int) {
	term.t.Helper()
	command := "heal"
	if len(servers) > 0 {
		command = "cut " + strings.Trim(fmt.Sprint(servers), "[]")
	}
	isDone := func() bool {
		term.enter("%s", command)
		for server, row := range term.statusRows() {
			if !strings.HasPrefix(row, "term") || strings.HasSuffix(row, "is cut off") != slices.Contains(servers, server) {
				return false
			}
		}
		return true
	}
	if !eventually(isDone) {
		term.t.Fatalf("%q has no effect", command)
	}
}

// statusRows returns what the last typed line has printed about each server.
func (term *terminal) statusRows() (rows []string) {
	term.t.Helper()
	for server := range term.addrs {
		rows = append(rows, term.await(`^S%d: (.*)\n`, server)[1])
	}
	return rows
}

// awaitStatus types "status" until a server's row matches a pattern.
func (term *terminal) awaitStatus(server int, pattern string) {
	term.t.Helper()
	matches := func() bool {
		term.enter("status")
		return regexp.MustCompile(pattern).MatchString(term.statusRows()[server])
	}
	if !eventually(matches) {
		term.t.Fatalf("the status of S%d never matches %s", server, pattern)
	}
}

// cutLeader cuts off a server that still believes that it leads, and returns it. On a busy machine, the leader can
// change just before the cut.
func (term *terminal) cutLeader() (leader int) {
	term.t.Helper()
	isCutOff := func() bool {
		leader = term.leader()
		term.cut(leader)
		if strings.Contains(term.statusRows()[leader], "leads") {
			return true
		}
		term.cut()
		return false
	}
	if !eventually(isCutOff) {
		term.t.Fatal("no leader can be cut off")
	}
	return leader
}

// dataDir returns the folder of the servers' files. Its name is the cluster's ID.
func (term *terminal) dataDir() string {
	term.t.Helper()
	var dirs []string
	eventually(func() bool {
		dirs, _ = filepath.Glob(filepath.Join(term.dir, ".cluster", "*-*"))
		return len(dirs) > 0
	})
	if len(dirs) != 1 {
		term.t.Fatalf("got the folders %v, want one", dirs)
	}
	return dirs[0]
}
