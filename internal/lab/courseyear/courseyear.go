// Package courseyear holds the table of the years of MIT's course (6.824, later 6.5840), with each year's API and
// folder names. docs/maintaining.md explains how to add a year.
package courseyear

import (
	"slices"
	"strings"
)

// A Year describes the properties of one year's labs that matter for grading.
type Year struct {
	Name   string
	Number string // the Raft lab's number, such as "2" for the parts 2A to 2D; "" for raftlab's own lab

	Suffix string // follows a package's name in the name of its folder, as in raft1 and kvtest1
	Tester string // the folder of MIT's package tester; "" if there is no such package
	// NewTest is a Raft test that the year introduced, without the part. It is needed only if nothing else tells the
	// year from the one before.
	NewTest string

	Classic bool // package raft declares ApplyMsg and Persister itself, as it did through 2024
	// NoSnapshots is set if the Raft lab has no snapshots. In these years, snapshots were part of the key/value lab,
	// and each student designed a different API for them. MIT's tester then never calls Raft from the goroutine that
	// reads applyCh.
	NoSnapshots bool
	// Redelivers is set if Raft may send a command on applyCh again, although a snapshot already covers it.
	Redelivers bool
	NoKill     bool // MIT's tester runs each server as a process, and never calls Kill
	NeedsKill  bool // MIT's tests can be disturbed by a server that keeps running after Kill
	NoDisk     bool // Make takes no Persister
	PlainGob   bool // there is no labgob yet, so code registers its types with encoding/gob
}

// Own is the name of this project's own version of the labs.
const Own = "raftlab"

var years = []Year{
	{Name: Own},
	{Name: "6.5840-2026", Number: "3", Suffix: "1", Tester: "tester1", NoKill: true},
	{Name: "6.5840-2025", Number: "3", Suffix: "1", Tester: "tester1", NeedsKill: true},
	{Name: "6.5840-2024", Number: "3", Classic: true},
	{Name: "6.5840-2023", Number: "2", Classic: true, NewTest: "TestSnapshotInit"},
	{Name: "6.824-2022", Number: "2", Classic: true, NewTest: "TestSnapshotAllCrash"},
	{Name: "6.824-2021", Number: "2", Classic: true, NewTest: "TestSnapshotBasic", Redelivers: true},
	{Name: "6.824-2020", Number: "2", Classic: true, NoSnapshots: true},
	{Name: "6.824-2016", Number: "2", Classic: true, NoSnapshots: true, PlainGob: true},
	{Name: "no-disk", Number: "2", Classic: true, NoSnapshots: true, NoDisk: true},
}

// All returns the supported years, newest first. The list begins with [Own], and ends with "no-disk", a variant without
// a Persister.
func All() []Year { return slices.Clone(years) }

// WithTester returns the years in which MIT's tester is a separate package, newest first.
func WithTester() []Year {
	return slices.DeleteFunc(All(), func(y Year) bool { return y.Tester == "" })
}

// Folder returns the name of a package's folder in this year, such as "raft1" for "raft".
func (y Year) Folder(pkg string) string {
	if pkg == "tester" && y.Tester != "" {
		return y.Tester
	}
	return pkg + y.Suffix
}

// Folders returns the names that a package's folder has in any year, newest first. The last one is pkg itself.
func Folders(pkg string) []string {
	var folders []string
	for _, y := range years {
		if folder := y.Folder(pkg); folder != pkg && !slices.Contains(folders, folder) {
			folders = append(folders, folder)
		}
	}
	return append(folders, pkg)
}

// Package is the inverse of [Folders]. For example, it returns "raft" for both "raft1" and "raft".
func Package(folder string) string {
	for _, y := range years {
		if y.Tester != "" && folder == y.Tester {
			return "tester"
		}
		if y.Suffix != "" && strings.HasSuffix(folder, y.Suffix) {
			return strings.TrimSuffix(folder, y.Suffix)
		}
	}
	return folder
}

// IsFolderOf reports whether a folder is named after a package. Besides the names in [Folders], it accepts any number
// as a suffix, so that a year that is not in the table can be graded with --edition.
func IsFolderOf(folder, pkg string) bool {
	return Package(folder) == pkg || strings.TrimRight(folder, "0123456789") == pkg
}

// GroupID returns the ID by which a sharded service of the given year knows a group. The first group with shards has
// the index 1.
func GroupID(year, index int) int {
	if year >= 2025 {
		return index
	}
	return 99 + index
}
