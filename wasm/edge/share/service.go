package share

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Store stores values for a limited time. Get returns nil for missing keys.
type Store interface {
	Get(ctx context.Context, key string) ([]byte, error)
	Put(ctx context.Context, key string, value []byte, lifetime time.Duration) error
}

// Limiter reports whether a request with this key is allowed now.
type Limiter interface {
	Allow(ctx context.Context, key string) (bool, error)
}

// Service handles the routes that are not files:
//
//	POST /api/runs       stores a run: 201, or 200 if it could only keep what was stored before
//	GET  /api/runs/{id}  returns a run
//	GET  /s/{id}         redirects to the page that shows it
type Service struct {
	Store         Store
	Writes, Reads Limiter
	// Lifetime is how long runs are stored. Sharing a run again starts it anew.
	Lifetime time.Duration
	Now      func() time.Time
	Log      func(format string, args ...any) // for the operator
}

// ServeHTTP implements http.Handler.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer func() {
		if p := recover(); p != nil {
			s.Log("panic: %v", p)
			writeError(w, http.StatusInternalServerError, "broken",
				"the service failed; use the link that carries the run in its fragment")
		}
	}()
	// Browsers must neither execute a response nor show it in a page.
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Referrer-Policy", "no-referrer")
	w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
	w.Header().Set("Cache-Control", "no-store")
	path := r.URL.Path
	switch {
	case path == "/api/runs":
		if s.checkMethod(w, r, http.MethodPost) {
			s.handleUpload(w, r)
		}
	case strings.HasPrefix(path, "/api/runs/"):
		if s.checkMethod(w, r, http.MethodGet, http.MethodHead) {
			s.handleDownload(w, r, path[len("/api/runs/"):])
		}
	case strings.HasPrefix(path, "/s/"):
		if s.checkMethod(w, r, http.MethodGet, http.MethodHead) {
			s.handleShortLink(w, r, path[len("/s/"):])
		}
	default:
		writeError(w, http.StatusNotFound, "no-route", "expected POST /api/runs, GET /api/runs/ID or GET /s/ID")
	}
}

func (s *Service) checkMethod(w http.ResponseWriter, r *http.Request, allowed ...string) bool {
	for _, m := range allowed {
		if r.Method == m {
			return true
		}
	}
	w.Header().Set("Allow", strings.Join(allowed, ", "))
	writeError(w, http.StatusMethodNotAllowed, "method",
		"expected "+strings.Join(allowed, " or ")+", found "+strconv.Quote(r.Method))
	return false
}

// checkRateLimit asks a limiter. If the limiter fails, the request is allowed, because the store has its
// own limits.
func (s *Service) checkRateLimit(w http.ResponseWriter, r *http.Request, l Limiter) bool {
	ok, err := l.Allow(r.Context(), r.Header.Get("CF-Connecting-IP"))
	if err != nil {
		s.Log("limiter: %v", err)
		return true
	}
	if !ok {
		w.Header().Set("Retry-After", "60")
		writeError(w, http.StatusTooManyRequests, "rate", "too many requests from this address: try again in a minute")
	}
	return ok
}

// readRun reads and checks the run in a request. If it returns false, it has sent an error.
func (s *Service) readRun(w http.ResponseWriter, r *http.Request) (run Run, ok bool) {
	if o := r.Header.Get("Origin"); o != "" {
		if u, err := url.Parse(o); err != nil || u.Host != r.URL.Host {
			writeError(w, http.StatusForbidden, "origin",
				fmt.Sprintf("expected a page of this site, found one of %.100q", o))
			return Run{}, false
		}
	}
	if e := r.Header.Get("Content-Encoding"); e != "" && e != "identity" {
		writeError(w, http.StatusUnsupportedMediaType, "encoding",
			fmt.Sprintf("expected no Content-Encoding, found %.40q", e))
		return Run{}, false
	}
	mediaType, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	maxBytes := int64(MaxScript)
	switch {
	case err == nil && mediaType == ScriptType:
	case err == nil && mediaType == TraceType:
		maxBytes = MaxTrace
	default:
		writeError(w, http.StatusUnsupportedMediaType, "type",
			fmt.Sprintf("expected Content-Type %s or %s, found %.60q",
				ScriptType, TraceType, r.Header.Get("Content-Type")))
		return Run{}, false
	}
	tooBig := func() {
		writeError(w, http.StatusRequestEntityTooLarge, "size",
			fmt.Sprintf("expected at most %d bytes: share a file, or the link that carries the run in its fragment",
				maxBytes))
	}
	if r.ContentLength > maxBytes {
		tooBig()
		return Run{}, false
	}
	if !s.checkRateLimit(w, r, s.Writes) {
		return Run{}, false
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBytes+1))
	if err != nil {
		writeError(w, http.StatusBadRequest, "body", "the body broke off")
		return Run{}, false
	}
	if int64(len(body)) > maxBytes {
		tooBig()
		return Run{}, false
	}
	run, err = Decode(mediaType, body)
	if err != nil {
		writeError(w, http.StatusUnprocessableEntity, "content", err.Error())
		return Run{}, false
	}
	return run, true
}

// handleUpload stores the run in a request.
func (s *Service) handleUpload(w http.ResponseWriter, r *http.Request) {
	run, ok := s.readRun(w, r)
	if !ok {
		return
	}
	// It isn't read first: Workers KV would remember for a minute or more that it is missing, and the
	// link that the page gets would lead nowhere.
	id := run.ID()
	status := http.StatusCreated
	storedAt := s.Now()
	if err := s.Store.Put(r.Context(), id, append(timestampLine(storedAt), run.Body...), s.Lifetime); err != nil {
		// KV has limits for writes, one of them a second for each key. The run may be there already.
		old, oldStoredAt, _ := s.load(r.Context(), id)
		if !bytes.Equal(old, run.Body) {
			s.writeStoreError(w, err)
			return
		}
		status = http.StatusOK
		storedAt = oldStoredAt
	}
	writeJSON(w, status, map[string]string{"id": id, "link": "/s/" + id,
		"until": storedAt.Add(s.Lifetime).UTC().Format(time.RFC3339)})
}

func (s *Service) writeStoreError(w http.ResponseWriter, err error) {
	s.Log("store: %v", err)
	w.Header().Set("Retry-After", "3600")
	writeError(w, http.StatusServiceUnavailable, "store",
		"the store takes nothing now, its daily limit may be reached: use the link that carries the run in its fragment")
}

// timestampLine returns a line with the time at which a run was stored. It is stored before the run,
// because the store only has values.
func timestampLine(t time.Time) []byte { return fmt.Appendf(nil, "kept 1 %d\n", t.Unix()) }

// load returns a run and the time at which it was stored, or nil if there is none.
func (s *Service) load(ctx context.Context, id string) ([]byte, time.Time, error) {
	value, err := s.Store.Get(ctx, id)
	if err != nil || value == nil {
		return nil, time.Time{}, err
	}
	head, body, found := bytes.Cut(value, []byte("\n"))
	seconds, ok := strings.CutPrefix(string(head), "kept 1 ")
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if !found || !ok || err != nil {
		return nil, time.Time{}, errors.New(id + ": expected kept 1 SECONDS before the run")
	}
	return body, time.Unix(unix, 0), nil
}

// findRun returns a run. If there is none, it sends an error and returns nil.
func (s *Service) findRun(w http.ResponseWriter, r *http.Request, id string) []byte {
	if !idPattern.MatchString(id) {
		writeError(w, http.StatusNotFound, "id", "no ID of a run: expected r or t and 20 letters, digits, - or _")
		return nil
	}
	if !s.checkRateLimit(w, r, s.Reads) {
		return nil
	}
	body, _, err := s.load(r.Context(), id)
	if err != nil {
		s.writeStoreError(w, err)
		return nil
	}
	if body == nil {
		writeError(w, http.StatusNotFound, "gone",
			fmt.Sprintf("no run is kept here: runs are kept for %d days after they were shared",
				int(s.Lifetime.Hours()/24)))
	}
	return body
}

func (s *Service) handleDownload(w http.ResponseWriter, r *http.Request, id string) {
	body := s.findRun(w, r, id)
	if body == nil {
		return
	}
	kind := Kind(id[0])
	name := id + ".run"
	if kind == Trace {
		name = id + ".trace"
	}
	// The ID depends on the content, so a cached copy is always correct.
	w.Header().Set("Cache-Control", "public, max-age=86400, immutable")
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	w.Header().Set("Content-Type", kind.Type())
	w.Write(body) //nolint:errcheck // the client is gone
}

// handleShortLink redirects to the page in the visitor's language. The fragment contains the ID of the run,
// and the page fetches it.
func (s *Service) handleShortLink(w http.ResponseWriter, r *http.Request, id string) {
	if s.findRun(w, r, id) == nil {
		return
	}
	to := "/"
	if strings.HasPrefix(strings.ToLower(strings.TrimSpace(r.Header.Get("Accept-Language"))), "zh") {
		to = "/zh/"
	}
	if Kind(id[0]) == Trace {
		to += "run/"
	} else {
		to += "playground/"
	}
	w.Header().Set("Vary", "Accept-Language")
	w.Header().Set("Location", to+"#s1."+id)
	w.WriteHeader(http.StatusFound)
}

func writeError(w http.ResponseWriter, status int, code, text string) {
	writeJSON(w, status, map[string]string{"error": text, "code": code})
}

func writeJSON(w http.ResponseWriter, status int, v map[string]string) {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // strings marshal
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	w.Write(append(b, '\n')) //nolint:errcheck // the client is gone
}
