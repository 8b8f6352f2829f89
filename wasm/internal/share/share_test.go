package share_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/wasm/internal/session"
	"github.com/raftlab/raftlab/wasm/internal/share"
)

var goodRun = "raftlab-run 1\nengine " + session.Engine + "\nhash " + strings.Repeat("0a", 32) +
	"\nraftlab-cluster 1\nkind raft\nservers 3\nclients 1\nseed 7\nset loss 0.1\nload C1 put 50 k\nat 5000000 crash S1\nuntil 60000000\n" +
	"playhead 5000000 12\n"

func goodTrace(t testing.TB) []byte {
	script, err := session.ParseScript(goodRun[strings.Index(goodRun, "raftlab-cluster"):])
	if err != nil {
		t.Fatal(err)
	}
	s, err := session.New(script)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	return s.Trace()
}

// If Decode accepts an input, decoding the normalized result again must not change it. In addition, a normalized trace
// must be readable by sim.DecodeTrace, and a normalized script must have a bounded size.
func FuzzDecode(f *testing.F) {
	f.Add(false, []byte(goodRun))
	f.Add(true, goodTrace(f))

	f.Fuzz(func(t *testing.T, trace bool, b []byte) {
		kind := share.ScriptType
		if trace {
			kind = share.TraceType
		}
		run, err := share.Decode(kind, b)
		if err != nil {
			return
		}

		again, err := share.Decode(kind, run.Body)
		if err != nil {
			t.Fatalf("decoding the canonical form: got the error %v, want none", err)
		}
		if !bytes.Equal(again.Body, run.Body) {
			t.Fatalf("decoding the canonical form: Body = %q, want %q", again.Body, run.Body)
		}
		if again.ID() != run.ID() {
			t.Fatalf("decoding the canonical form: ID() = %v, want %v", again.ID(), run.ID())
		}
		if trace {
			_, err = sim.DecodeTrace(run.Body)
		} else if len(run.Body) > 4*share.MaxScript {
			t.Fatalf("%d bytes", len(run.Body))
		}
		if err != nil {
			t.Fatal(err)
		}
	})
}

// store is an in-memory share.Store. Like Workers KV, it can cache that a key was missing.
type store struct {
	values  map[string][]byte
	missing map[string]bool // keys that Get once missed, and keeps missing even after a Put; nil disables this cache
	err     error           // if set, Put fails with this error
}

func (s store) Get(_ context.Context, key string) ([]byte, error) {
	if s.values[key] == nil && s.missing != nil {
		s.missing[key] = true
	}
	if s.missing[key] {
		return nil, nil
	}
	return s.values[key], nil
}

func (s store) Put(_ context.Context, key string, v []byte, _ time.Duration) error {
	if s.err == nil {
		s.values[key] = v
	}
	return s.err
}

// fakeLimiter is a share.Limiter that always returns the values of its two fields. It panics instead if the error is
// errPanic.
type fakeLimiter struct {
	ok  bool
	err error
}

func (l fakeLimiter) Allow(context.Context, string) (bool, error) {
	if l.err == errPanic {
		panic(l.err)
	}
	return l.ok, l.err
}

var errPanic = errors.New("panic")

func TestWhenThePlatformFails(t *testing.T) {
	run, err := share.Decode(share.ScriptType, []byte(goodRun))
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name   string
		store  store
		limit  fakeLimiter
		status int
		logs   bool
	}{
		{"all is well", store{}, fakeLimiter{ok: true}, http.StatusCreated, false},
		{"the store fails", store{err: errors.New("quota")}, fakeLimiter{ok: true}, http.StatusServiceUnavailable, true},
		{"a limiter that fails stops nobody", store{}, fakeLimiter{err: errors.New("down")}, http.StatusCreated, true},
		{"too many", store{}, fakeLimiter{}, http.StatusTooManyRequests, false},
		{"a panic", store{}, fakeLimiter{err: errPanic}, http.StatusInternalServerError, true},
		{"the store fails, but has the run", store{values: map[string][]byte{run.ID(): []byte("kept 1 5\n" + goodRun)},
			err: errors.New("quota")}, fakeLimiter{ok: true}, http.StatusOK, false},
		{"the store fails, and what it has is no run", store{values: map[string][]byte{run.ID(): []byte("x")},
			err: errors.New("quota")}, fakeLimiter{ok: true}, http.StatusServiceUnavailable, true},
	} {
		if c.store.values == nil {
			c.store.values = map[string][]byte{}
		}
		before := len(c.store.values)
		logged := false
		s := &share.Service{Store: c.store, Writes: c.limit, Reads: c.limit, Lifetime: time.Hour,
			Now: func() time.Time { return time.Unix(1e9, 0) }, Log: func(string, ...any) { logged = true }}

		r := httptest.NewRequest(http.MethodPost, "/api/runs", strings.NewReader(goodRun))
		r.Header.Set("Content-Type", share.ScriptType)
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)

		if w.Code != c.status || logged != c.logs {
			t.Errorf("%s: %d, logged %v: %s", c.name, w.Code, logged, w.Body)
		}
		if c.status != http.StatusCreated && len(c.store.values) != before {
			t.Errorf("%s: something was kept", c.name)
		}
	}
}

// A new link must work immediately. The store caches failed lookups, so an upload must not look up the run before
// storing it.
func TestANewLinkWorksAtOnce(t *testing.T) {
	s := &share.Service{Store: store{values: map[string][]byte{}, missing: map[string]bool{}},
		Writes: fakeLimiter{ok: true}, Reads: fakeLimiter{ok: true}, Lifetime: time.Hour, Now: time.Now, Log: t.Logf}

	r := httptest.NewRequest(http.MethodPost, "/api/runs", strings.NewReader(goodRun))
	r.Header.Set("Content-Type", share.ScriptType)
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)

	var made struct{ Link string }
	if err := json.Unmarshal(w.Body.Bytes(), &made); err != nil || made.Link == "" {
		t.Fatalf("%d %s: %v", w.Code, w.Body, err)
	}

	w = httptest.NewRecorder()
	s.ServeHTTP(w, httptest.NewRequest(http.MethodGet, made.Link, nil))
	if w.Code != http.StatusFound {
		t.Errorf("GET %s: %d %s", made.Link, w.Code, w.Body)
	}
}

// A short link must open at the same position as a long link.
func TestStoredRunKeepsItsPlayhead(t *testing.T) {
	run, err := share.Decode(share.ScriptType, []byte(goodRun))
	if err != nil {
		t.Fatal(err)
	}
	if got := string(run.Body); got != goodRun {
		t.Errorf("the stored run is\n%s\nwant\n%s", got, goodRun)
	}
}
