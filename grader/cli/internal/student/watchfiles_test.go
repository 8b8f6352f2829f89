package student

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

func TestFingerprintFollowsTheCode(t *testing.T) {
	type edit struct {
		name, text string
		news       bool // the fingerprint should change
	}
	raft := func(labrpc string) string { return `package raft; import "` + labrpc + `"; func Make() {}` }

	for _, c := range []struct {
		name, lab, dir string
		files          map[string]string
		edits          []edit
	}{{
		"the module's root", "raft", ".",
		map[string]string{"raft/raft.go": "package raft"},
		[]edit{
			{"raft/raft.go", "package raft ", true},
			{"raft/notes.txt", "x", false},
			{".git/x.go", "package x", false},
			{"raft/new.go", "package raft", true},
			{"go.mod", "module x", true},
			{"raft/config.json", "{}", false},
			{"raft/new.go", `package raft; import "os"; var config, _ = os.ReadFile("config.json")`, true},
			{"raft/config.json", "{ }", true},
			{"raft/notes.txt", "xx", false},
		},
	}, {
		"a service", "kvraft", "src/kvraft1",
		map[string]string{
			"src/go.mod": "module 6.5840", "src/raft1/raft.go": raft("6.5840/labrpc"),
			"src/kvraft1/a.go": "package kvraft", "src/kvraft1/rsm/a.go": "package rsm",
		},
		[]edit{
			{"src/raft1/raft.go", "syntax error", true},
			{"src/raft1/raft.go", raft("6.5840/labrpc"), true},
			{"src/queue/queue.go", "package queue", true},
			{"notes/old.go", "package old", false},
		},
	}, {
		"a service without go.mod", "kvraft", "src/kvraft",
		map[string]string{
			"src/raft/raft.go": `package raft; import "../labrpc"; type (ApplyMsg struct{}; Persister struct{})
				func Make(peers []*labrpc.ClientEnd, me int, p *Persister, ch chan ApplyMsg) {}`,
			"src/kvraft/a.go": "package kvraft",
		},
		[]edit{{"src/raft/log.go", "package raft", true}, {"src/queue/queue.go", "package queue", true}},
	}, {
		"a Raft without go.mod", "raft", "src/raft",
		map[string]string{"src/raft/raft.go": raft("labrpc"), "src/labrpc/labrpc.go": "package labrpc"},
		[]edit{{"src/queue/queue.go", "package queue", true}, {"old.go", "package old", false}},
	}, {
		"an invalid go.mod", "kvraft", "src/kvraft1",
		map[string]string{
			"src/go.mod": "go 1.22", "src/raft1/raft.go": raft("6.5840/labrpc"), "src/kvraft1/a.go": "package kvraft",
		},
		[]edit{{"src/notes/old.go", "package old", false}, {"src/go.mod", "module 6.5840", true}},
	}, {
		"local modules", "raft", "lab",
		map[string]string{"lab/go.mod": "module lab", "lab/raft/raft.go": raft("lab/labrpc")},
		[]edit{
			{"queue/queue.go", "package queue", false},
			{"lab/go.mod", "module lab\nreplace queue => ../queue", true},
			{"queue/queue.go", "package queue ", true},
			{"go.work", "use ./other", true},
			{"other/other.go", "package other", false},
			{"go.work", "use ./lab\nuse ./logs", true},
			{"logs/logs.go", "package logs", true},
		},
	}} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			write := func(name, text string) {
				t.Helper()
				p := filepath.Join(root, name)
				if err := os.MkdirAll(filepath.Dir(p), 0o777); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(p, []byte(text), 0o666); err != nil {
					t.Fatal(err)
				}
			}
			for name, text := range c.files {
				write(name, text)
			}
			lab, err := grader.OpenLab(c.lab)
			if err != nil {
				t.Fatal(err)
			}

			files := watchFiles(lab, submission.Source{Dir: filepath.Join(root, c.dir)})
			last := files.fingerprint()
			for _, e := range c.edits {
				write(e.name, e.text)
				now := files.fingerprint()
				if (now != last) != e.news {
					t.Errorf("%s: news %v, want %v", e.name, now != last, e.news)
				}
				if files.fingerprint() != now {
					t.Errorf("%s: the fingerprint changed again without an edit", e.name)
				}
				last = now
			}
		})
	}
}
