package diagnosis

// This file defines FailedRun, the basis for the diagnoses that need no execution trace. It answers questions about
// the summary of a run, and about the packages in the student's source code. A clerk is the client library of a
// service. Years such as 2025 refer to versions of MIT's course.

import (
	"cmp"
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/source/callgraph"
)

type (
	decl      = callgraph.Decl
	decls     = callgraph.Set
	operation = timeline.Operation
)

// A Setting holds the inputs of NewFailedRun: the failure, the run's events, the student's files and the test's
// configuration.
type Setting struct {
	Violation *check.Violation
	Timeline  *timeline.Timeline
	Messages  *timeline.Messages
	Schema    *schema.Schema
	Files     []callgraph.File
	Adapter   []byte // the source of the lab's own package main, or nil

	Servers, Clients int
	Service          bool // whether the lab tests a service instead of Raft itself
	Snapshots        bool // whether the test sets maxraftstate, so that the service must take snapshots
}

// A FailedRun combines the summary of a failed run with the call graph of the student's code.
type FailedRun struct {
	Setting
	*timeline.Summary
	code *callgraph.Graph

	// The declarations in each of the student's packages. A field is nil if the program has no such package. The field
	// `raft` is also nil if the service runs on the grader's reference Raft.
	raft, rsm, lock, controller decls
	clerk                       decls // the client library that the lab's test or package lock calls
	group                       decls // package shardgrp, which exists since 2025

	entry entryPoints // of package raft
}

// layers lists the names of the Go packages that students write in the built-in labs.
var layers = []string{
	"raft", "rsm", "kv", "kvsrv", "kvraft", "raftkv", "lock", "shardkv", "shardgrp", "shardctrler", "shardmaster",
}

// parseProgram returns the call graph of the student's files.
//
// A package can have the name of a layer and yet be a helper. In the labs up to 2024, students may write a package rsm
// with their own API, and may build the sharded service on their package kvraft.
func parseProgram(files []callgraph.File) *callgraph.Graph {
	code := callgraph.Parse(files, layers)

	var helpers []string
	if !hasPrescribedRSM(code) {
		helpers = append(helpers, "rsm")
	}
	if code.Package("shardctrler", "shardmaster") != nil && code.Package("shardgrp") == nil {
		helpers = append(helpers, "kvraft", "raftkv")
	}

	if code.Package(helpers...) != nil {
		isHelper := func(name string) bool { return slices.Contains(helpers, name) }
		code = callgraph.Parse(files, slices.DeleteFunc(slices.Clone(layers), isHelper))
	}
	return code
}

func hasPrescribedRSM(code *callgraph.Graph) bool { return code.Package("rsm").Named("MakeRSM") != nil }

// NewFailedRun summarizes a run, and parses the student's code.
func NewFailedRun(s Setting) *FailedRun {
	code := parseProgram(s.Files)
	r := &FailedRun{
		Setting: s, Summary: s.Timeline.Summarize(s.Violation, s.Messages), code: code,
		lock: code.Package("lock"), group: code.Package("shardgrp"),
		controller: code.Package("shardctrler", "shardmaster"),
		clerk:      code.Package("shardkv", "kvraft", "raftkv", "kv", "kvsrv"),
	}
	if !s.Timeline.OnReference {
		r.raft = code.Package("raft")
		r.entry = findEntryPoints(r.raft, s.Adapter)
	}
	if hasPrescribedRSM(code) {
		r.rsm = code.Package("rsm")
	}
	return r
}

func (r *FailedRun) violates(properties ...check.Property) bool {
	return slices.Contains(properties, r.Violation.Property)
}

// hasKind reports whether the violated property is of one of the given kinds, such as liveness.
func (r *FailedRun) hasKind(kinds ...check.Kind) bool {
	return slices.Contains(kinds, check.KindOf(r.Violation.Property))
}

// hasWrongAnswer reports whether a service returned a wrong value, version or error.
func (r *FailedRun) hasWrongAnswer() bool {
	return check.SubjectOf(r.Violation.Property) == check.AboutResults
}

// testsRSM reports whether the test calls Submit in package rsm (replicated state machine) directly, without a client
// or an RPC handler.
func (r *FailedRun) testsRSM() bool { return r.rsm != nil && r.Clients == 0 }

// hasErrMaybe reports whether the clerk's Put may return ErrMaybe, as in MIT's labs since 2025.
func (r *FailedRun) hasErrMaybe() bool { return r.rsm != nil || r.code.Package("kvsrv") != nil }

// operationsNamed returns the operations with one of these names.
func (r *FailedRun) operationsNamed(names ...string) (list []*operation) {
	for _, o := range r.Operations {
		if slices.Contains(names, o.Name) {
			list = append(list, o)
		}
	}
	return list
}

// failedOperation returns the client operation that timed out or that the check judged, or nil.
func (r *FailedRun) failedOperation() *operation {
	id := cmp.Or(r.Violation.OperationID, r.Violation.JudgedID)
	for _, o := range r.Operations {
		if o.ID == id {
			return o
		}
	}
	return nil
}

// configChanges returns the operations that change the configuration of a sharded service. It leaves out the first
// such operation, which creates the configuration.
func (r *FailedRun) configChanges() []*operation {
	all := r.operationsNamed("InitConfig", "ChangeConfigTo", "Join", "Leave", "Move")
	if len(all) < 2 {
		return nil
	}
	return all[1:]
}

// movesData reports whether the configuration of a sharded service changed after the first Put or Append.
func (r *FailedRun) movesData() bool {
	writes := r.operationsNamed("Put", "Append")
	return writes != nil && slices.ContainsFunc(r.configChanges(), func(o *operation) bool {
		return o.Begin > writes[0].Begin
	})
}

// hasRoute reports whether the run sent an RPC for which ok returns true. A Route holds the RPC's method, and the
// sending and receiving groups.
func (r *FailedRun) hasRoute(ok func(timeline.Route) bool) bool {
	return slices.ContainsFunc(r.Routes, ok)
}

// serversOf returns the package that runs on the servers of a group. In a sharded service, group 0 stores the
// configurations.
func (r *FailedRun) serversOf(group int) decls {
	switch {
	case r.controller == nil:
		return r.clerk
	case group > 0:
		return r.code.Package("shardgrp", "shardkv")
	case r.group != nil:
		return r.code.Package("kvraft", "kvsrv")
	}
	return r.controller
}

// calledServices returns the student's packages that implement the servers to which clients sent RPCs.
func (r *FailedRun) calledServices() (list []decls) {
	for group := range 2 { // all higher groups run the same code as group 1
		isCalled := r.hasRoute(func(to timeline.Route) bool {
			return to.From == timeline.Clients && min(to.To, 1) == group
		})
		if servers := r.serversOf(group); isCalled && servers != nil {
			list = append(list, servers)
		}
	}
	return list
}

// calledHandlers returns the RPC handlers in pkg to which the run sent requests.
func (r *FailedRun) calledHandlers(pkg decls) decls {
	requested := map[string]bool{}
	for _, route := range r.Routes {
		servers := r.raft
		if !strings.HasPrefix(route.Method, "Raft.") {
			servers = r.serversOf(route.To)
		}
		if servers != nil && pkg != nil && servers[0] == pkg[0] {
			requested[route.Method] = true
		}
	}
	return pkg.Where(func(d *decl) bool { return d.IsHandler() && requested[d.Receiver+"."+d.Name] })
}

// showNode returns the source line of syntax node n in function d. The parameter `role` is the line's label.
func (r *FailedRun) showNode(d *decl, n ast.Node, role i18n.Text) Line {
	file, line, text := r.code.Line(n)
	return Line{CauseLine: grader.CauseLine{
		File: file, Line: line, Function: d.Name, Text: shortLine(text), Role: role,
		Server: max(0, r.Violation.Server), Time: r.Violation.Time,
	}}
}

// showSignatures returns the first line of each function, up to maxLines lines.
func (r *FailedRun) showSignatures(functions decls, role i18n.Text) (lines []Line) {
	for _, d := range functions {
		if d.Func != nil && len(lines) < maxLines {
			lines = append(lines, r.showNode(d, d.Func, role))
		}
	}
	return lines
}
