package share

// This file validates uploaded runs, converts them to their canonical form, and computes their IDs.

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/session"
)

// Kind tells whether a run is stored as a script or as a trace.
type Kind byte

const (
	// Script is a run that is stored as the script that reproduces it. Three header lines precede the script:
	//
	//	raftlab-run 1
	//	engine E
	//	hash SHA-256, in hex
	//	(the script, see wasm/internal/session/script.go)
	Script Kind = 'r'
	// Trace is a run that is stored as a file of recorded events, as described in docs/trace.md.
	Trace Kind = 't'
)

// Media types of runs. An HTML form on another site can't send these types, and browsers don't display them.
const (
	ScriptType = "application/vnd.raftlab.run"
	TraceType  = "application/vnd.raftlab.trace"
)

// Size limits, in bytes. A larger run can still be shared as a file, or as a long link that contains the run.
const (
	MaxScript = 256 << 10
	MaxTrace  = 1 << 20
	maxHeader = 64 << 10 // the JSON header of a trace, after normalization
	maxNodes  = 64       // not bytes: the number of servers and clients in a trace
)

// runHead is the first line of a run of kind Script.
const runHead = "raftlab-run 1"

// Run is a normalized run, as it is stored.
type Run struct {
	Kind Kind
	Body []byte
}

// ID returns the run's identifier in links: the letter of r.Kind, followed by the first 120 bits of the SHA-256 hash
// of r.Body in URL-safe base64.
func (r Run) ID() string {
	sum := sha256.Sum256(r.Body)
	return string(r.Kind) + base64.RawURLEncoding.EncodeToString(sum[:15])
}

var idPattern = regexp.MustCompile(`^[rt][A-Za-z0-9_-]{20}$`)

// Type returns the media type of a run.
func (k Kind) Type() string {
	if k == Trace {
		return TraceType
	}
	return ScriptType
}

// Decode validates and normalizes an uploaded run. mediaType must be ScriptType or TraceType.
func Decode(mediaType string, b []byte) (Run, error) {
	switch mediaType {
	case ScriptType:
		s, err := ParseScript(b)
		if err != nil {
			return Run{}, err
		}
		return Run{Script, []byte(s.String())}, nil
	case TraceType:
		b, err := normalizeTrace(b)
		return Run{Trace, b}, err
	}
	return Run{}, fmt.Errorf("type %q: expected %s or %s", mediaType, ScriptType, TraceType)
}

// Shared is a parsed run of kind Script.
type Shared struct {
	Hash   string // the hash that executing the script is expected to produce, in hex
	Script *session.Script
}

var hashPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)

// ParseScript parses a run of kind Script. It does not verify the hash, because that requires executing the script.
func ParseScript(b []byte) (*Shared, error) {
	if len(b) > MaxScript {
		return nil, fmt.Errorf("run: %d bytes, expected at most %d", len(b), MaxScript)
	}

	head, rest, _ := strings.Cut(string(b), "\n")
	if head != runHead {
		return nil, fmt.Errorf("run: line 1: expected %q, found %.40q", runHead, head)
	}

	engine, rest, _ := strings.Cut(rest, "\n")
	if engine != "engine "+session.Engine {
		return nil, fmt.Errorf("run: line 2: expected %q, found %.40q: the website and the Cloudflare Worker must be from the same release",
			"engine "+session.Engine, engine)
	}

	hash, rest, _ := strings.Cut(rest, "\n")
	sum, ok := strings.CutPrefix(hash, "hash ")
	if !ok || !hashPattern.MatchString(sum) {
		return nil, fmt.Errorf("run: line 3: expected hash and 64 hex digits, found %.80q", hash)
	}

	script, err := session.ParseScript(rest)
	if err != nil {
		return nil, fmt.Errorf("run: %w", err)
	}
	return &Shared{sum, script}, nil
}

// String returns the normalized form.
func (s *Shared) String() string {
	return runHead + "\nengine " + session.Engine + "\nhash " + s.Hash + "\n" + s.Script.String()
}

// normalizeTrace validates a trace file, and returns it with a re-encoded header that has no unknown fields.
func normalizeTrace(b []byte) ([]byte, error) {
	if len(b) > MaxTrace {
		return nil, fmt.Errorf("trace: %d bytes, expected at most %d", len(b), MaxTrace)
	}

	highestNode, records := -1, 0
	h, _, err := sim.WalkTrace(b, func(r *sim.Record) error {
		highestNode = max(highestNode, r.Node, r.Peer)
		records++
		return nil
	})
	if err != nil {
		return nil, err
	}

	switch all := h.Servers + h.Clients; {
	case records == 0:
		return nil, errors.New("trace: it has no records")
	case h.Servers < 1 || h.Clients < 0 || all > maxNodes:
		return nil, fmt.Errorf("trace: header: %d servers and %d clients, expected 1 to %d nodes",
			h.Servers, h.Clients, maxNodes)
	case highestNode >= all:
		return nil, fmt.Errorf("trace: a record refers to node %d, but the header declares %d nodes", highestNode, all)
	}

	head, err := json.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("trace: header: %w", err)
	}
	if len(head) > maxHeader {
		return nil, fmt.Errorf("trace: header: %d bytes, expected at most %d", len(head), maxHeader)
	}

	// A trace file consists of "RAFTLAB", a version byte, the header's length as a varint, the header, and the
	// records. Replace the length and the header.
	magicLen := len("RAFTLAB") + 1
	oldHeaderLen, varintLen := binary.Uvarint(b[magicLen:])
	var out bytes.Buffer
	out.Write(b[:magicLen])
	out.Write(binary.AppendUvarint(nil, uint64(len(head))))
	out.Write(head)
	out.Write(b[magicLen+varintLen+int(oldHeaderLen):])
	if out.Len() > MaxTrace {
		return nil, fmt.Errorf("trace: %d bytes, expected at most %d", out.Len(), MaxTrace)
	}
	return out.Bytes(), nil
}
