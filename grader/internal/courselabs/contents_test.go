package courselabs

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/labs"
)

func TestListNamesThePartsOfTheCheckoutsYear(t *testing.T) {
	var all []*grader.Lab
	for _, name := range labs.Names {
		lab, err := grader.OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, lab)
	}

	const classicRaft = "package raft; type Persister struct{}; func Make() {}"
	for want, files := range map[string]map[string]string{
		"6.824-2020; raft 2A 2B 2C; kvraft 3A 3B": {
			"src/raft/raft.go":     classicRaft,
			"src/kvraft/server.go": "package kvraft",
		},
		"6.5840-2024; raft 3A 3B 3C 3D; shardkv 5A 5B": {
			"src/raft/raft.go":          classicRaft,
			"src/raft/test_test.go":     "package raft\nfunc TestSnapshotBasic3D() {}",
			"src/shardctrler/server.go": "package shardctrler",
			"src/shardkv/server.go":     "package shardkv",
		},
		"6.5840-2025; kvsrv; raft 3A 3B 3C 3D; kvraft 4A 4B 4C": {
			"src/go.mod":             "module 6.5840",
			"src/raft1/raft.go":      `package raft; import "6.5840/tester1"; func Make() {}; func (rf *Raft) Kill() {}`,
			"src/kvsrv1/server.go":   `package kvsrv; import "6.5840/tester1"`,
			"src/kvsrv1/rpc/rpc.go":  "package rpc",
			"src/kvraft1/server.go":  "package kvraft",
			"src/kvraft1/rsm/rsm.go": "package rsm",
		},
		"; raft election agreement persistence partition compaction": {"raft/raft.go": "package raft; func Make() {}"},
		"no lab": {"cmd/main.go": "package main"},
	} {
		checkout := fstest.MapFS{}
		for name, text := range files {
			checkout[name] = &fstest.MapFile{Data: []byte(text)}
		}

		got := "no lab"
		c, err := List(checkout, all)
		if err == nil {
			got = summarize(c)
		}
		if got != want {
			t.Errorf("want %q, got %q (error: %v)", want, got, err)
		}
	}
}

func TestListGivesTheTestsTheirMITNames(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	checkout := fstest.MapFS{"src/raft/raft.go": {Data: []byte("package raft; type Persister struct{}; func Make() {}")}}
	c, err := List(checkout, []*grader.Lab{lab})
	if err != nil {
		t.Fatal(err)
	}

	var inCourse []string
	for _, test := range c.Labs[0].Parts[0].Tests {
		if !test.Extra {
			inCourse = append(inCourse, test.MITName)
		}
	}
	if got, want := strings.Join(inCourse, " "), "TestInitialElection2A TestReElection2A"; got != want {
		t.Errorf("the course's tests in 2A: want %q, got %q", want, got)
	}
}

func summarize(c *Contents) string {
	rows := []string{c.Year}
	for _, lab := range c.Labs {
		words := []string{lab.Name}
		for _, p := range lab.Parts {
			words = append(words, p.Name)
		}
		rows = append(rows, strings.Join(words, " "))
	}
	return strings.Join(rows, "; ")
}
