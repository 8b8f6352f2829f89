package tracer

// This file parses the student's files, and tells their layers apart.

import (
	"go/parser"
	"go/token"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// Parse parses the student's files.
func Parse(sources []submission.SourceFile) *exectrace.Code {
	var files []exectrace.File
	for _, f := range sources {
		files = append(files, exectrace.File{Path: f.Path, Compiled: f.Module, Data: f.Data, IsGiven: isGiven(f)})
	}
	return exectrace.Parse(files)
}

// WithoutRaft returns the files of a service and its clients.
func WithoutRaft(sources []submission.SourceFile) []submission.SourceFile {
	return slices.DeleteFunc(slices.Clone(sources), IsRaft)
}

// IsRaft reports whether f belongs to package raft.
func IsRaft(f submission.SourceFile) bool { return packageName(f) == "raft" }

// isGiven reports whether the course hands f out complete. The grader replaces the course's other packages, such as
// labrpc, so they are not among a program's sources.
func isGiven(f submission.SourceFile) bool {
	return packageName(f) == "shardcfg" && path.Base(f.Path) == "shardcfg.go"
}

// packageName returns the name of f's package, or "" if f doesn't begin with one.
func packageName(f submission.SourceFile) string {
	file, err := parser.ParseFile(token.NewFileSet(), f.Path, f.Data, parser.PackageClauseOnly)
	if err != nil {
		return ""
	}
	return file.Name.Name
}
