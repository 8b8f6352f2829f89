package diagnosis

// This file finds the functions through which the tests enter the student's Raft. MIT calls them Make, Start and
// GetState. Another course may use other names, and its lab then has an adapter: a package main that calls them.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/source/callgraph"
)

// entryPoints holds the functions of package raft that the tests call. A field is nil if the function is unknown. No
// statement may then be made about the code that it would reach.
type entryPoints struct {
	startup         decls // everything that is called to create a server
	constructor     decls // the function that returns the server, such as Make
	start, getState decls // at most one function each
	adapted         bool  // the lab's own adapter calls these functions, so the rest of the API is unknown too
	hasPersister    bool  // the constructor gets MIT's persister
}

// findEntryPoints returns the entry points of package raft. `adapter` is the source of the lab's own package main, or
// nil.
func findEntryPoints(raft decls, adapter []byte) entryPoints {
	main := callgraph.Parse([]callgraph.File{{Path: "main.go", Data: adapter}}, nil).Package("main")
	calledBy := func(name string) decls {
		callers := main.Named(name).Reach()
		return raft.Where(func(d *decl) bool { return d.Func != nil && ast.IsExported(d.Name) && callers.Mentions(d.Name) })
	}
	// An adapter declares a method of guest.Raft only if the student's method doesn't fit as it is.
	method := func(name string) decls {
		found := raft.Of("Raft").Named(name)
		if main.Named(name) != nil {
			found = calledBy(name)
		}
		if len(found) != 1 {
			return nil
		}
		return found
	}

	startup := calledBy("main")
	e := entryPoints{start: method("Start"), getState: method("GetState"), adapted: startup != nil}
	e.startup = firstOf(startup, raft.Named("Make"))
	constructors := e.startup.Of("")
	if e.adapted { // the adapter may also call functions such as DefaultConfig
		constructors = constructors.Where(func(d *decl) bool { return hasType(d.Func.Type.Results, "Raft") })
	}
	if len(constructors) == 1 {
		e.constructor = constructors
		e.hasPersister = !e.adapted || (main.Mentions("Persister") && hasType(constructors[0].Func.Type.Params, "Persister"))
	}
	return e
}

// hasType reports whether one of a function's parameters or results has the named type, or points to it.
func hasType(list *ast.FieldList, name string) bool {
	return list != nil && slices.ContainsFunc(list.List, func(f *ast.Field) bool { return callgraph.Name(f.Type) == name })
}

// appliedType returns the name of the type of the messages that Raft sends to its service, such as "ApplyMsg". It
// returns "" unless the constructor takes a channel of a named type.
func (e entryPoints) appliedType() string {
	for _, d := range e.constructor {
		for _, parameter := range d.Func.Type.Params.List {
			if channel, ok := parameter.Type.(*ast.ChanType); ok && callgraph.Name(channel.Value) != "any" {
				return callgraph.Name(channel.Value)
			}
		}
	}
	return ""
}
