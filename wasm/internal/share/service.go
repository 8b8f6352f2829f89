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
	"slices"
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

// Service is the HTTP handler for shared runs. It has these routes:
//
//	POST /api/runs       stores a run, and returns {"id", "link", "until"}
//	GET  /api/runs/{id}  returns the run as a download
//	GET  /s/{id}         redirects to the page that shows the run
//
// A successful POST has status 201, or 200 if the store rejected the write but already contains the run.
//
// An error is a JSON object {"code", "error"}. The main statuses are 403 (sent by another site), 404 (unknown or
// expired run), 413 (too large), 415 (wrong media type, or compressed), 422 (invalid run), 429 (too many requests) and
// 503 (the store failed).
type Service struct {
	Store         Store
	Writes, Reads Limiter // rate limits for uploads and for lookups, keyed by the client's IP address
	// Lifetime is how long runs are stored. Sharing a run again restarts its lifetime.
	Lifetime time.Duration
	Now      func() time.Time
	Log      func(format string, args ...any) // reports internal errors to the site's operator
}

// ServeHTTP implements http.Handler.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer func() {
		if p := recover(); p != nil {
			s.Log("panic: %v", p)
			writeError(w, http.StatusInternalServerError, "broken",
				"the service failed: use the long link, which contains the run")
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

// checkMethod reports whether the request uses an allowed method. If not, it writes an error response.
func (s *Service) checkMethod(w http.ResponseWriter, r *http.Request, allowed ...string) bool {
	if slices.Contains(allowed, r.Method) {
		return true
	}
	w.Header().Set("Allow", strings.Join(allowed, ", "))
	writeError(w, http.StatusMethodNotAllowed, "method",
		"expected "+strings.Join(allowed, " or ")+", found "+strconv.Quote(r.Method))
	return false
}

// checkRateLimit reports whether l allows the request. If not, it writes an error response. If the limiter itself
// fails, the request is allowed, because the store has its own limits.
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

// readRun reads and validates the run in the request's body. On failure, it writes an error response and returns
// false.
func (s *Service) readRun(w http.ResponseWriter, r *http.Request) (run Run, ok bool) {
	if o := r.Header.Get("Origin"); o != "" {
		if u, err := url.Parse(o); err != nil || u.Host != r.URL.Host {
			writeError(w, http.StatusForbidden, "origin",
				fmt.Sprintf("expected a request from this site, found the origin %.100q", o))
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
			fmt.Sprintf("expected at most %d bytes: share a file, or the long link, which contains the run",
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
		writeError(w, http.StatusBadRequest, "body", "the request body is incomplete")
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

// handleUpload stores the run in the request's body, and responds with its link.
func (s *Service) handleUpload(w http.ResponseWriter, r *http.Request) {
	run, ok := s.readRun(w, r)
	if !ok {
		return
	}

	// Write without first checking whether the run exists. Workers KV caches a failed lookup for a minute or more, and
	// the new link would not work during that time.
	id := run.ID()
	status := http.StatusCreated
	storedAt := s.Now()
	if err := s.Store.Put(r.Context(), id, append(timestampLine(storedAt), run.Body...), s.Lifetime); err != nil {
		// Workers KV limits writes, for example to one per second and key. The upload still succeeds if the same run
		// is already stored.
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
		"the store is unavailable, perhaps because of its daily limit: use the long link, which contains the run")
}

// timestampLine returns the line that precedes a run in the store, and records when the run was stored. The time is
// part of the value because a Store has no metadata.
func timestampLine(t time.Time) []byte { return fmt.Appendf(nil, "kept 1 %d\n", t.Unix()) }

// load returns the body of a run and the time at which it was stored. The body is nil if the run doesn't exist.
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

// findRun returns the body of a run, subject to the rate limit for reads. On failure, it writes an error response and
// returns nil.
func (s *Service) findRun(w http.ResponseWriter, r *http.Request, id string) []byte {
	if !idPattern.MatchString(id) {
		writeError(w, http.StatusNotFound, "id", "invalid run ID: expected r or t, followed by 20 letters, digits, - or _")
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
			fmt.Sprintf("run not found: runs are kept for %d days after they were shared",
				int(s.Lifetime.Hours()/24)))
	}
	return body
}

// handleDownload sends a run as a file attachment.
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

// handleShortLink redirects to the page that shows a run, in the visitor's language. The URL's fragment contains the
// run's ID, which the page uses to download the run.
func (s *Service) handleShortLink(w http.ResponseWriter, r *http.Request, id string) {
	// A browser is redirected even if the link has expired or is damaged, because the page explains that better than a
	// JSON error does.
	isBrowser := strings.Contains(r.Header.Get("Accept"), "text/html")
	if !isBrowser && s.findRun(w, r, id) == nil {
		return
	}
	if !idPattern.MatchString(id) {
		id = "damaged"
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

// writeError writes an error response. The code identifies the error for programs, and the text explains it to people.
func writeError(w http.ResponseWriter, status int, code, text string) {
	writeJSON(w, status, map[string]string{"error": text, "code": code})
}

func writeJSON(w http.ResponseWriter, status int, v map[string]string) {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // marshaling a map of strings can't fail
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	w.Write(append(b, '\n')) //nolint:errcheck // the client is gone
}
