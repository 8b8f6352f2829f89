package keyhistory

// This file decides which of a server's variables belong to the failing key or its shard, and follows their values.
//
// Students name and nest their variables freely. A variable belongs to the key if the key is in its path, as in
// data["k"].Version. It belongs to the shard if the shard's number is in its path, at a place that holds such numbers,
// as in shards[4].Serves. The number of the current configuration and the shard's owner in it belong to the shard too.

import (
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/steps"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
)

// A scope is the part of a run that concerns one key and its shard.
type scope struct {
	*run
	key      string
	hasKey   bool
	shard    int       // -1 if there is none
	leftover *leftover // the reason for choosing the key, if the servers save too much

	shardIndexes map[string]bool // the patterns (see patternOf) whose last index is a shard's number
	unread       map[string]bool // the paths of the maps and lists that are ever too large to be read
	config       string          // the path of the current configuration, or ""
	variables    map[string]*variable
	fields       []string     // the names of the fields in the paths of the variables, except within the configuration
	versions     [][]*version // by server
	constants    activity.Constants
}

// A variable is a number, bool or text in the scope. It may also stand for the presence of a map's entry.
type variable struct {
	name     string // the path as a text
	path     exectrace.Path
	ofKey    bool // the path contains the key
	ofConfig bool // it is the configuration's number, or the shard's owner in it
	// byApplier and byOthers tell which goroutines ever change the variable, apart from a server's start.
	byApplier, byOthers bool
}

// present is the value of a variable that stands for the presence of a map's entry.
var present = &exectrace.Value{Kind: exectrace.Map}

// A state holds the values of the variables in the scope on one server.
type state map[*variable]*exectrace.Value

// A version is one of the successive states of a server.
type version struct {
	server, at int
	state      state
	changed    []*variable
	previous   state
	turn       *steps.Turn // nil for the state with which the server starts
}

// followFailure sets the scope to the key or shard that the failure is about, and reports whether there is one.
func (s *scope) followFailure() bool {
	s.key, s.hasKey = s.failedKey()
	if s.failure.Property == check.LogSize {
		s.leftover = s.findLeftover()
		if s.leftover != nil {
			s.key, s.hasKey = s.leftover.key, true
		}
	}

	found := s.hasKey
	if s.isSharded() {
		found = s.followShard()
	}
	if !found {
		return false
	}

	s.followVariables()
	if s.fields == nil { // the key is never stored
		s.fields = slices.Sorted(maps.Keys(s.fieldsIndexedBy(keyName)))
	}
	return true
}

// followShard chooses the shard of a sharded service that the failure is about, and finds out where the servers store
// their shards. It reports whether there is such a shard.
func (s *scope) followShard() bool {
	switch {
	case s.layout == nil: // only a configuration tells which shard a key belongs to
		return false
	case s.hasKey:
		s.shard = s.layout.ShardOf(s.key)
	case s.layout.Since2025 && s.failed != nil:
		s.followLastMove()
	default:
		return false
	}

	s.findShardIndexes()
	s.findConfig()
	return true
}

func (r *run) failedKey() (key string, ok bool) {
	if r.failed != nil {
		return r.failed.key, r.failed.hasKey
	}
	// The trace ends before the failure, but it may contain an earlier one of the operations, which all have one key.
	for _, o := range r.operations {
		if r.isSuspect(o) {
			return o.key, o.hasKey
		}
	}
	return "", false
}

// followLastMove handles the failure of a controller, which has no key. It chooses the shard that was moved last.
func (s *scope) followLastMove() {
	for _, calls := range [][]*call{s.calls, s.failed.calls} {
		for _, c := range slices.Backward(calls) {
			if named := s.shardsMovedBy(c); len(named) > 0 {
				s.shard = named[0]
				break
			}
		}
	}
	for _, o := range s.operations {
		if o.isWrite && s.layout.ShardOf(o.key) == s.shard {
			s.key, s.hasKey = o.key, true
		}
	}
}

// patternOf returns a path without its indexes and keys, such as ".shards[].Data[]".
func patternOf(p exectrace.Path) string {
	var b strings.Builder
	for _, step := range p {
		switch step.Kind {
		case exectrace.Field:
			b.WriteString("." + step.Name)
		case exectrace.Index, exectrace.Key:
			b.WriteString("[]")
		}
	}
	return b.String()
}

// isConfig reports whether v has the type that the lab defines for a configuration.
func isConfig(v *exectrace.Value) bool {
	return v.Is(exectrace.Struct) &&
		v.Field("Num").IsScalar() && v.Field("Groups") != nil && v.Field("Shards").Is(exectrace.List)
}

// findShardIndexes finds the lists and maps that are indexed by shard. The keys that are stored below an index prove or
// disprove that. Without keys, it is enough that a list has one element per shard, or that the code calls a map's
// index a shard.
func (s *scope) findShardIndexes() {
	keys := map[string]bool{}
	for _, o := range s.operations {
		keys[o.key] = keys[o.key] || o.hasKey
	}
	named := s.fieldsIndexedBy(shardName)

	proven, likely := map[string]bool{}, map[string]bool{}
	visit := func(p exectrace.Path, _, v *exectrace.Value) bool {
		if v == nil || len(p) == 0 || isConfig(v) {
			return len(p) == 0
		}
		last := p.Last()
		if last.Kind == exectrace.Field && s.looksIndexedByShard(p, v, named) {
			likely[patternOf(p)+"[]"] = true
		}
		if last.Kind != exectrace.Key || !keys[last.Name] {
			return true
		}

		for i, step := range p {
			if step.Kind == exectrace.Index {
				pattern := patternOf(p[:i+1])
				agrees, seen := proven[pattern]
				proven[pattern] = (agrees || !seen) && step.Name == strconv.Itoa(s.layout.ShardOf(last.Name))
			}
		}
		return false
	}
	for _, st := range s.states {
		if s.storesKeys(st.Server) {
			exectrace.Compare(st.Previous, st.Value, visit)
		}
	}

	s.shardIndexes = likely
	maps.Copy(s.shardIndexes, proven)
}

// looksIndexedByShard reports whether the field at p, which has the value v, is a list with one element per shard, or
// one of the `named` maps, whose index the code calls a shard. A list of configurations has that length only by chance.
func (s *scope) looksIndexedByShard(p exectrace.Path, v *exectrace.Value, named map[string]bool) bool {
	switch v.Kind {
	case exectrace.Map:
		return named[p.Last().Name]
	case exectrace.List:
		return len(v.Parts) == len(s.layout.Groups) && !isConfig(v.Parts[0].Value) && s.isArray(p, named)
	}
	return false
}

// isArray reports whether the list at p has a fixed length. A slice that grows has one element per shard only by chance.
func (s *scope) isArray(p exectrace.Path, indexedByShard map[string]bool) bool {
	field := p.LastField()
	return indexedByShard[field] || !slices.ContainsFunc(s.Statements, func(st *exectrace.Statement) bool {
		return st.Assigns("."+field) != nil && st.Call("append") != nil
	})
}

var shardName = regexp.MustCompile(`(?i)^\.?(shard(id|num|no|idx|index)?|sid|shid)$`)

var keyName = regexp.MustCompile(`(?i)^\.?key$`)

// fieldsIndexedBy returns the names of the fields that appear in code such as kv.arrived[args.Shard].
func (s *scope) fieldsIndexedBy(name *regexp.Regexp) map[string]bool {
	fields := map[string]bool{}
	for _, st := range s.Statements {
		st.Inspect(func(n ast.Node) {
			var container, index ast.Expr
			if e, ok := n.(*ast.IndexExpr); ok {
				container, index = e.X, e.Index
			} else if c, ok := n.(*ast.CallExpr); ok && exectrace.Callee(c) == "delete" && len(c.Args) == 2 {
				container, index = c.Args[0], c.Args[1]
			}
			if field, ok := container.(*ast.SelectorExpr); ok && name.MatchString(exectrace.Name(index)) {
				fields[field.Sel.Name] = true
			}
		})
	}
	return fields
}

var futureName = regexp.MustCompile(`(?i)next|pending|latest|target`)

// findConfig finds the current configuration among those that a server keeps. It is the one that reaches each number
// first, unless it only announces the future. Those that the applier changes have priority.
func (s *scope) findConfig() {
	type arrival struct {
		group     int
		number    int64
		byApplier bool
	}
	seen := map[arrival]bool{}
	score := map[string]int{}
	for st := range s.serviceUpdates() {
		exectrace.Compare(st.Previous, st.Value, func(p exectrace.Path, before, after *exectrace.Value) bool {
			if !isConfig(after) {
				return !p.Last().IsEntry() // a list or map holds several configurations, not the current one
			}
			a := arrival{s.groupOf(st.Server), after.Field("Num").Number, st.Turn.OfApplier}
			if !seen[a] && a.number > 0 && !futureName.MatchString(p.LastField()) {
				seen[a] = true
				score[p.String()]++
				if a.byApplier {
					score[p.String()] += len(s.states)
				}
			}
			return false
		})
	}

	for _, path := range slices.Sorted(maps.Keys(score)) {
		if score[path] > score[s.config] {
			s.config = path
		}
	}
}

// followVariables fills s.versions.
func (s *scope) followVariables() {
	s.versions = make([][]*version, s.failure.Servers)
	s.unread = map[string]bool{}
	for _, st := range s.states {
		if !s.storesKeys(st.Server) {
			continue
		}

		list := s.versions[st.Server]
		v := &version{server: st.Server, at: st.At, previous: state{}}
		if st.Previous != nil {
			v.previous = list[len(list)-1].state
		}
		if !st.Boot {
			v.turn = st.Turn
		} else if st.Previous != nil && list[len(list)-1].turn == nil {
			list = list[:len(list)-1] // a server may register several values with RPC handlers, one after the other
		}

		s.compare(st.Previous, st.Value, v.set)
		if v.state == nil {
			v.state = v.previous
		}
		if st.Boot || v.changed != nil {
			s.versions[st.Server] = append(list, v)
		}
	}
}

func (v *version) set(x *variable, value *exectrace.Value) {
	if v.state == nil {
		v.state = maps.Clone(v.previous)
	}
	v.state[x] = value
	if value == nil {
		delete(v.state, x)
	}

	v.changed = append(v.changed, x)
	if v.turn != nil {
		x.byApplier = x.byApplier || v.turn.OfApplier
		x.byOthers = x.byOthers || !v.turn.OfApplier
	}
}

// compare calls set for each variable in the scope that differs between two states of a server.
func (s *scope) compare(from, to *exectrace.Value, set func(*variable, *exectrace.Value)) {
	enters := func(p exectrace.Path, before, after *exectrace.Value) bool {
		if isConfig(before) || isConfig(after) {
			if p.String() == s.config {
				s.compareConfigs(p, before, after, set)
			}
			return false
		}

		_, _, elsewhere := s.locate(p)
		if !elsewhere && after.Is(exectrace.Unread) {
			s.unread[p.String()] = true
		}
		return !elsewhere
	}

	steps.Compare(from, to, enters, func(d exectrace.Difference) bool {
		switch ofKey, ofShard, _ := s.locate(d.Path); {
		case !ofKey && !ofShard: // the key or the shard may be further down
		case d.Before.IsScalar() || d.After.IsScalar():
			set(s.variableAt(d.Path, ofKey, false), d.After)
		case d.Path.Last().IsEntry() && d.Before == nil:
			set(s.variableAt(d.Path, ofKey, false), present)
		case d.Path.Last().IsEntry():
			set(s.variableAt(d.Path, ofKey, false), nil)
		}
		return true
	})
}

func (s *scope) compareConfigs(p exectrace.Path, from, to *exectrace.Value, set func(*variable, *exectrace.Value)) {
	number := exectrace.Step{Kind: exectrace.Field, Name: "Num"}
	owners := exectrace.Step{Kind: exectrace.Field, Name: "Shards"}
	shard := exectrace.Step{Kind: exectrace.Index, Name: strconv.Itoa(s.shard)}
	exectrace.Compare(from, to, func(q exectrace.Path, before, after *exectrace.Value) bool {
		wanted := slices.Equal(q, exectrace.Path{number}) || slices.Equal(q, exectrace.Path{owners, shard})
		if wanted && !equal(before, after) {
			set(s.variableAt(slices.Concat(p, q), false, true), after)
		}
		return true
	})
}

// locate tells whether a path leads into the key, into the shard, or into another key or shard.
func (s *scope) locate(p exectrace.Path) (ofKey, ofShard, elsewhere bool) {
	for i, step := range p {
		switch {
		case step.Kind == exectrace.Key && !ofKey:
			if !s.hasKey || step.Name != s.key {
				return false, false, true
			}
			ofKey = true
		case step.Kind != exectrace.Index || ofKey:
		case s.shardIndexes[patternOf(p[:i+1])]:
			if step.Name != strconv.Itoa(s.shard) {
				return false, false, true
			}
			ofShard = true
		default:
			ofShard = false // for example, a table of clients inside the shard
		}
	}
	return ofKey, ofShard, false
}

func (s *scope) variableAt(p exectrace.Path, ofKey, ofConfig bool) *variable {
	name := p.String()
	if v := s.variables[name]; v != nil {
		return v
	}

	s.variables[name] = &variable{name: name, path: slices.Clone(p), ofKey: ofKey, ofConfig: ofConfig}
	for _, field := range p.Fields() {
		if (!ofConfig || field != p.LastField()) && !slices.Contains(s.fields, field) {
			s.fields = append(s.fields, field)
		}
	}
	return s.variables[name]
}

// isUnread reports whether v is in a map or list that is ever too large to be read. Its known value may be outdated.
func (s *scope) isUnread(v *variable) bool {
	for i := range v.path {
		if s.unread[v.path[:i].String()] {
			return true
		}
	}
	return false
}

// equal reports whether two values of a variable are the same. Either may be nil, which equals only nil.
func equal(a, b *exectrace.Value) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Kind == b.Kind && a.Number == b.Number && a.Text == b.Text
}

// isZero reports whether v is absent, or has nothing that an encoder would have to save.
func isZero(v *exectrace.Value) bool { return v == nil || (v.Number == 0 && v.Text == "") }

// hasNumber reports whether v is present, and has the number n.
func hasNumber(v *exectrace.Value, n int) bool { return v != nil && int(v.Number) == n }

// keyText returns the text of v's value if v belongs to the key, and otherwise "". The value may be nil.
func (v *variable) keyText(value *exectrace.Value) string {
	if !v.ofKey || value == nil {
		return ""
	}
	return value.Text
}

// isOwner reports whether v is the variable of the current configuration that holds the ID of the shard's owner.
func (v *variable) isOwner() bool { return v.ofConfig && !v.isConfigNumber() }

// isConfigNumber reports whether v is the number of the current configuration.
func (v *variable) isConfigNumber() bool { return v.ofConfig && v.path.LastField() == "Num" }

// contains reports whether the variable `inner` is a part of v.
func (v *variable) contains(inner *variable) bool {
	return len(inner.path) > len(v.path) && slices.Equal(inner.path[:len(v.path)], v.path)
}

func sorted[T any](m map[*variable]T) []*variable {
	return slices.SortedFunc(maps.Keys(m), compareNames)
}

func compareNames(a, b *variable) int {
	return strings.Compare(a.name, b.name)
}

// texts returns the texts that the state holds under the key, apart from empty ones.
func (st state) texts() (texts []string) {
	for _, v := range sorted(st) {
		if v.keyText(st[v]) != "" {
			texts = append(texts, st[v].Text)
		}
	}
	return texts
}

// versionsIn returns the versions of a server whose positions are in [from, to).
func (s *scope) versionsIn(server, from, to int) []*version {
	list := s.versions[server]
	index := func(at int) int { return sort.Search(len(list), func(i int) bool { return list[i].at >= at }) }
	return list[index(from):index(max(from, to))]
}

// stateAt returns the last known state of a server at a position, or nil.
func (s *scope) stateAt(server, at int) state {
	if list := s.versionsIn(server, 0, at+1); len(list) > 0 {
		return list[len(list)-1].state
	}
	return nil
}
