package keyhistory

// This file formats nodes, values and messages.

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/payload"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
)

// The maximum lengths of texts, in characters.
const (
	maxNumber  = 16 // a longer one is a random ID
	maxValue   = 26
	maxCall    = 44
	maxMessage = 100
	maxList    = 200
)

// shorten cuts a text in the middle. It keeps more of the end, because values grow there.
func shorten(text string, n int) string {
	runes := []rune(text)
	if len(runes) <= n {
		return text
	}
	return string(runes[:n/3]) + "…" + string(runes[len(runes)-(n-n/3-1):])
}

func quote(text string) string { return strconv.Quote(shorten(text, maxValue)) }

func seconds(t sim.Time) string { return wording.Milliseconds(t) }

func (s *scope) title() i18n.Text {
	switch {
	case !s.isSharded():
		return i18n.Sprintf("History of key %s", "键 %s 的历史", quote(s.key))
	case s.hasKey:
		return i18n.Sprintf("History of shard %d, which has key %s", "分片 %d 的历史（键 %s 在这个分片中）",
			s.shard, quote(s.key))
	case s.shard >= 0:
		return i18n.Sprintf("History of shard %d", "分片 %d 的历史", s.shard)
	}
	return i18n.New("History of the configuration", "配置的历史")
}

// groupNumber returns the ID by which the student's code knows a group of a sharded service.
func (r *run) groupNumber(group int) int { return r.layout.GroupID(group) }

// nameOf returns the name of a client, or of a server's group.
func (r *run) nameOf(node int) i18n.Text {
	switch {
	case r.groupOf(node) < 0 || r.failure.Servers == 1:
		return check.NodeName(node, r.failure.Servers)
	case !r.isSharded():
		return i18n.New("the group", "集群")
	}
	return i18n.Sprintf("group %d", "组 %d", r.groupNumber(r.groupOf(node)))
}

// actorName is like nameOf, but knows that a client is a controller during an operation without a key. o may be nil.
func (r *run) actorName(node int, o *operation) i18n.Text {
	if r.groupOf(node) < 0 && !o.isAboutKey() {
		return i18n.Sprintf("controller %d", "控制器 %d", node-r.failure.Servers)
	}
	return r.nameOf(node)
}

func (r *run) serverName(server int) i18n.Text {
	if !r.isSharded() {
		return check.NodeName(server, 0)
	}
	return i18n.Sprintf("server %d of %v", "%[2]v 的服务器 %[1]d", server, r.nameOf(server))
}

func (s *scope) describeState(server, at int) i18n.Text {
	st := s.stateAt(server, at)
	return i18n.Sprintf("server %d has %v", "服务器 %d：%v", server, s.formatState(st, sorted(st)))
}

var lastField = regexp.MustCompile(`(\w*)(\[[^]]*\])*$`)

// formatValues formats the first few results of valuesFor.
func (s *scope) formatValues(values map[string]*exectrace.Value) (parts []i18n.Text) {
	const maxValues = 4
	for _, path := range slices.Sorted(maps.Keys(values))[:min(maxValues, len(values))] {
		if v := values[path]; v == nil {
			parts = append(parts, i18n.Sprintf("no %s", "没有 %s", path))
		} else {
			parts = append(parts, i18n.Verbatim(shorten(path, maxCall)+"="+s.formatValue(lastField.FindStringSubmatch(path)[1], v)))
		}
	}
	return parts
}

func (s *scope) formatValue(field string, value *exectrace.Value) string {
	switch {
	case value.Kind == exectrace.Text && (!utf8.ValidString(value.Text) || strings.ContainsRune(value.Text, 0)):
		return fmt.Sprintf("[%d]byte", len(value.Text))
	case value.Kind == exectrace.Text:
		return quote(value.Text)
	case value == present:
		return "{…}"
	case field == "Num" || field == "Shards":
		return value.String()
	}
	return s.constants.NameOf(field, value.String())
}

// A nameShortener abbreviates a variable's name if it has the same beginning as the previous one. For example,
// shards[4].Serves becomes .Serves after shards[4].Num.
type nameShortener struct{ parent string }

func (n *nameShortener) name(v *variable) string {
	parent := v.path[:len(v.path)-1].String()
	same := parent == n.parent && parent != "" && v.path[len(v.path)-1].Kind == exectrace.Field
	n.parent = parent
	if same {
		return v.name[len(parent):]
	}
	return v.name
}

// formatState formats some variables of a state.
func (s *scope) formatState(st state, variables []*variable) i18n.Text {
	var names nameShortener
	var parts []string
	for _, v := range variables {
		if st[v] != nil && !slices.ContainsFunc(variables, v.contains) {
			parts = append(parts, names.name(v)+"="+s.formatValue(v.path.LastField(), st[v]))
		}
	}
	if parts == nil {
		return i18n.New("no such entry", "没有相应的条目")
	}
	return i18n.Verbatim(shorten(strings.Join(parts, " "), maxList))
}

func (s *scope) formatDelta(d delta) i18n.Text {
	const maxParts = 8
	var names nameShortener
	var parts []i18n.Text
	variables := sorted(d)
	for _, v := range variables {
		before, after := d[v][0], d[v][1]
		inRemoved := slices.ContainsFunc(variables, func(outer *variable) bool { return outer.contains(v) && d[outer][1] == nil })
		switch {
		case inRemoved, after == present && slices.ContainsFunc(variables, v.contains):
		case len(parts) == maxParts:
			return i18n.Join(append(parts, i18n.Verbatim("…")), wording.Comma)
		case after == nil:
			parts = append(parts, i18n.Sprintf("%s removed", "删除 %s", names.name(v)))
		case after == present && s.hasKey && !v.ofKey:
			parts = append(parts, i18n.Sprintf("%s created without %s", "创建 %s，其中没有 %s", names.name(v), quote(s.key)))
		case before == nil || (after.Kind == exectrace.Text && v.ofKey):
			parts = append(parts, i18n.Verbatim(names.name(v)+" = "+s.formatValue(v.path.LastField(), after)))
		default:
			parts = append(parts, i18n.Verbatim(names.name(v)+" "+s.formatValue(v.path.LastField(), before)+"→"+s.formatValue(v.path.LastField(), after)))
		}
	}
	return i18n.Join(parts, wording.Comma)
}

func (r *run) fieldsIn(message *sim.Record) []payload.Field {
	if values := r.failure.Decode(message.Data); len(values) > 0 {
		return values[0].Fields
	}
	return nil
}

// fieldText returns a field of a message in Go's syntax, or "".
func (r *run) fieldText(message *sim.Record, name string) string {
	return payload.FieldNamed(r.fieldsIn(message), name).Text
}

// isEmpty reports whether all fields of a message are zero.
func (r *run) isEmpty(message *sim.Record) bool {
	return !slices.ContainsFunc(r.fieldsIn(message), func(f payload.Field) bool { return hasContent(f.Value) })
}

func hasContent(v payload.Value) bool {
	if v.Kind == "struct" {
		return slices.ContainsFunc(v.Fields, func(f payload.Field) bool { return hasContent(f.Value) })
	}
	return !v.Omitted
}

// requestID matches the names of fields that tell the requests of a client apart.
var requestID = regexp.MustCompile(`(?i)seq|serial|(client|clerk|req|request|op|cmd|command)(id|num)?$`)

// formatMessage formats the fields of a message, except for those that differ between equal requests.
func (s *scope) formatMessage(message *sim.Record) string {
	return s.formatFields(s.fieldsIn(message))
}

func (s *scope) formatFields(fields []payload.Field) string {
	// An empty map matters only next to a full one, as when a shard's data travels without its table of duplicates.
	hasData := slices.ContainsFunc(fields, func(f payload.Field) bool { return len(f.Value.Entries) > 0 })
	var parts []string
	for _, f := range fields {
		switch v := f.Value; {
		case requestID.MatchString(f.Name):
		case v.Kind == "int", v.Kind == "uint", v.Kind == "bool":
			parts = append(parts, f.Name+":"+shorten(s.constants.NameOf(f.Name, v.Text), maxValue))
		case v.Kind == "map" && len(v.Entries) == 0 && hasData:
			parts = append(parts, f.Name+":{}")
		case !hasContent(v):
		case v.Kind == "map":
			parts = append(parts, fmt.Sprintf("%s:(len %d)", f.Name, len(v.Entries)))
		case v.Kind == "struct":
			parts = append(parts, f.Name+":"+s.formatFields(v.Fields))
		case v.Kind == "string":
			parts = append(parts, f.Name+":"+shorten(v.Text, maxValue+2))
		case v.Kind == "slice" && len(v.Elems) > 0 && v.Elems[0].Text != "":
			parts = append(parts, f.Name+":"+shorten(v.String(), maxValue))
		default:
			parts = append(parts, f.Name+":…")
		}
	}
	return "{" + shorten(strings.Join(parts, " "), maxMessage) + "}"
}

// formatWithValue formats a message that moves a shard, and says which value of the key it contains.
func (b *builder) formatWithValue(message *sim.Record) i18n.Text {
	if value := b.valueIn(message); value != "" {
		return i18n.Sprintf("%s with %s", "%s（含 %s）", b.formatMessage(message), quote(value))
	}
	return i18n.Verbatim(b.formatMessage(message))
}
