package queue

// This file connects to the NATS server that holds the queue of grading jobs, and retries failed requests. It also
// defines the events and errors of both sides: senders, which add jobs, and workers, which grade them.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Options configures the connection to the queue's NATS server.
type Options struct {
	// URL is nats://HOST:PORT, tls://..., ws://... or wss://..., if necessary with
	// user:password@ or token@ before the host. Commas separate several servers of one
	// cluster.
	URL string
	// These are optional file names: the NATS credentials, the trusted certificate authorities, and the client's TLS
	// certificate and private key.
	Creds, CA, Cert, Key string
	// Patience is how long to wait for an unreachable server, and how long a Sender waits for a worker to answer. 0
	// means DefaultPatience.
	Patience time.Duration
	// Tell, if not nil, is called with events to show to the user.
	Tell func(Event)
}

// DefaultPatience is long enough for a restart of the server and its machine.
const DefaultPatience = 10 * time.Minute

// Event is a progress report for the user. Its Kind determines which other fields are set.
type Event struct {
	Kind   EventKind
	Server string // the server's URL, without credentials
	Err    error  // the cause, for Lost, Damaged, and a Finished job that will be retried
	// In an event of the kind Crew, Workers is the number of live workers. Others counts the live workers that run a
	// different version of the grader.
	Workers, Others int
	Other           string // for Crew: one of those different versions
	Key             string // for Took, Finished and Damaged: the job's key
	Tries           int    // for Took: how often the job was handed to a worker, including this time
	Verdict         string // for Finished: the job's verdict
}

// EventKind is the kind of an event.
type EventKind string

const (
	Connected EventKind = "connected"
	Lost      EventKind = "lost"    // the server does not answer, and the client retries
	Crew      EventKind = "crew"    // the number of workers changed
	Took      EventKind = "took"    // a worker started a job
	Finished  EventKind = "done"    // a worker finished a job
	Damaged   EventKind = "damaged" // a job, input or result in the queue is unreadable and will be recreated
)

// Kind is the reason why a queue can't be used.
type Kind string

const (
	BadAddress    Kind = "bad address"
	Unreachable   Kind = "unreachable"    // the server didn't answer within Options.Patience
	Denied        Kind = "denied"         // authentication failed, or the user lacks a permission
	NoJetStream   Kind = "no jetstream"   // the server runs without JetStream
	WrongSettings Kind = "wrong settings" // the NATS stream for the jobs exists, but with unsuitable settings
	OtherGrader   Kind = "other grader"   // all queued jobs need a different version than this worker's
	NoWorkers     Kind = "no workers"     // no worker answered within Options.Patience
	OnlyOthers    Kind = "other workers"  // only workers of a different version answered
)

// Error explains why a queue can't be used.
type Error struct {
	Kind   Kind
	Server string        // the server's URL, without credentials
	Waited time.Duration // for Unreachable, NoWorkers and OnlyOthers: the time spent waiting
	Ours   string        // for OtherGrader and OnlyOthers: the version of this process
	Theirs string        // for OtherGrader and OnlyOthers: the version of the other side
	Err    error         // the cause, if there is one
}

func (e *Error) Unwrap() error { return e.Err }

func (e *Error) Error() string {
	s := map[Kind]string{
		BadAddress:    "expected the queue's address as nats://HOST:PORT or tls://HOST:PORT, with user:password@ or token@ before the host if needed",
		Unreachable:   fmt.Sprintf("the queue at %s did not answer for %v", e.Server, e.Waited),
		Denied:        fmt.Sprintf("the queue at %s refuses the connection", e.Server),
		NoJetStream:   fmt.Sprintf("the server at %s runs without JetStream: start it with nats-server -js", e.Server),
		WrongSettings: fmt.Sprintf("the queue at %s has unexpected settings", e.Server),
		OtherGrader:   fmt.Sprintf("all work in the queue at %s is for %s; this worker is %s: install the same grader and Go on both", e.Server, e.Theirs, e.Ours),
		NoWorkers:     fmt.Sprintf("no worker answered at %s for %v: start some with grade batch worker", e.Server, e.Waited),
		OnlyOthers:    fmt.Sprintf("only workers of a different version answered at %s for %v: they are %s, this batch needs %s", e.Server, e.Waited, e.Theirs, e.Ours),
	}[e.Kind]
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

// Address checks a queue's URL and returns it without the user, the password and the token.
func Address(urls string) (shown string, err error) {
	var all []string
	for s := range strings.SplitSeq(urls, ",") {
		// Don't return the error of url.Parse: it contains the URL, including the password.
		u, err := url.Parse(strings.TrimSpace(s))
		if err != nil || !isServerURL(u) {
			return "", &Error{Kind: BadAddress}
		}
		all = append(all, u.Scheme+"://"+u.Host)
	}
	return strings.Join(all, ","), nil
}

// isServerURL reports whether u has a scheme that NATS supports, a host, and no path.
func isServerURL(u *url.URL) bool {
	knownScheme := slices.Contains([]string{"nats", "tls", "ws", "wss"}, u.Scheme)
	return knownScheme && u.Host != "" && strings.Trim(u.Path, "/") == ""
}

// A client is a connection to the queue that survives restarts of the server.
type client struct {
	options Options
	server  string // the server's URL, without credentials
	nc      *nats.Conn
	js      jetstream.JetStream
	denied  atomic.Pointer[error] // the latest permission error, which the server reports asynchronously

	ready           bool // the fields below are set
	work            jetstream.Stream
	inputs, results jetstream.ObjectStore
}

// The time limits for an ordinary request, and for transferring a job's input or result, which may be many megabytes.
const (
	requestTimeout = 5 * time.Second
	objectTimeout  = time.Minute
)

// connect waits for the server and creates missing streams and buckets.
func connect(ctx context.Context, o Options) (*client, error) {
	server, err := Address(o.URL)
	if err != nil {
		return nil, err
	}
	if o.Patience <= 0 {
		o.Patience = DefaultPatience
	}

	q := &client{options: o, server: server}
	opts := []nats.Option{
		nats.Name("raftlab"), nats.Timeout(requestTimeout),
		nats.MaxReconnects(-1), nats.ReconnectWait(500 * time.Millisecond),
		nats.PingInterval(10 * time.Second), nats.MaxPingsOutstanding(2), nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if errors.Is(err, nats.ErrPermissionViolation) || errors.Is(err, nats.ErrAuthorization) {
				q.denied.Store(&err)
			}
		}),
	}
	for _, f := range []struct {
		name string
		opt  func() nats.Option
	}{
		{o.Creds, func() nats.Option { return nats.UserCredentials(o.Creds) }},
		{o.CA, func() nats.Option { return nats.RootCAs(o.CA) }},
		{o.Cert, func() nats.Option { return nats.ClientCert(o.Cert, o.Key) }},
	} {
		if f.name == "" {
			continue
		}
		if _, err := os.Stat(f.name); err != nil {
			return nil, &Error{Kind: Denied, Server: server, Err: err}
		}
		opts = append(opts, f.opt())
	}

	err = q.retry(ctx, func(context.Context) error {
		nc, err := nats.Connect(o.URL, opts...)
		if err == nil {
			q.nc = nc
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	q.js, err = jetstream.New(q.nc, jetstream.WithDefaultTimeout(requestTimeout))
	if err == nil {
		err = q.retry(ctx, func(ctx context.Context) (err error) {
			q.work, q.inputs, q.results, err = q.setUp(ctx)
			return err
		})
	}
	if err != nil {
		q.nc.Close()
		return nil, err
	}

	q.ready = true
	q.notify(Event{Kind: Connected})
	return q, nil
}

func (q *client) notify(e Event) {
	e.Server = q.server
	if q.options.Tell != nil {
		q.options.Tell(e)
	}
}

// retry calls f until it succeeds, fails permanently, or Options.Patience runs out. Each call gets a context that
// expires after requestTimeout.
func (q *client) retry(ctx context.Context, f func(context.Context) error) error {
	return q.retryWithTimeout(ctx, requestTimeout, f)
}

// retryWithTimeout is like retry, but with the given timeout for each call of f.
func (q *client) retryWithTimeout(ctx context.Context, timeout time.Duration, f func(context.Context) error) error {
	begin := time.Now()
	pause := 100 * time.Millisecond
	for try := 1; ; try++ {
		tryCtx, cancel := context.WithTimeout(ctx, timeout)
		err := f(tryCtx)
		cancel()
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		}

		if q.ready && q.nc.IsConnected() {
			// The server may have restarted without its data. Recreate the streams, so that the jobs can be resent.
			setUpCtx, cancel := context.WithTimeout(ctx, requestTimeout)
			q.setUp(setUpCtx)
			cancel()
		}
		if refused := q.denied.Load(); refused != nil {
			return &Error{Kind: Denied, Server: q.server, Err: *refused}
		}

		kind, temporary := classifyError(err)
		if kind == NoJetStream && time.Since(begin) < 5*time.Second {
			temporary = true // JetStream may still be starting
		}
		waited := time.Since(begin)
		switch {
		case !temporary && kind == "":
			return err
		case !temporary:
			return &Error{Kind: kind, Server: q.server, Err: err}
		case waited >= q.options.Patience:
			if kind == "" {
				kind = Unreachable
			}
			return &Error{Kind: kind, Server: q.server, Waited: waited.Round(time.Second), Err: err}
		}

		if try == 2 {
			q.notify(Event{Kind: Lost, Err: err})
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(min(pause, q.options.Patience-waited)):
		}
		pause = min(2*pause, 5*time.Second)
	}
}

// classifyError returns the Kind of err, or "" if no Kind fits, and reports whether a retry may succeed.
func classifyError(err error) (kind Kind, temporary bool) {
	var cert *tls.CertificateVerificationError
	var authority x509.UnknownAuthorityError
	var host x509.HostnameError
	var record tls.RecordHeaderError
	var api *jetstream.APIError

	switch {
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired), errors.Is(err, nats.ErrAuthRevoked),
		errors.Is(err, nats.ErrPermissionViolation), errors.Is(err, nats.ErrNkeysNotSupported),
		errors.Is(err, nats.ErrNoUserCB),
		errors.As(err, &cert), errors.As(err, &authority), errors.As(err, &host), errors.As(err, &record),
		errors.Is(err, nats.ErrSecureConnRequired), errors.Is(err, nats.ErrSecureConnWanted),
		strings.Contains(err.Error(), "tls: "), strings.Contains(err.Error(), "nkeys: "):
		return Denied, false
	case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount):
		return NoJetStream, false
	case errors.Is(err, nats.ErrConnectionClosed):
		// The connection is closed permanently. nats.go stops reconnecting after two failed logins.
		return Unreachable, false
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded),
		errors.Is(err, nats.ErrTimeout), errors.Is(err, nats.ErrNoServers),
		errors.Is(err, nats.ErrNoResponders), errors.Is(err, nats.ErrDisconnected),
		errors.Is(err, nats.ErrReconnectBufExceeded), errors.Is(err, nats.ErrStaleConnection),
		errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoStreamResponse),
		errors.Is(err, jetstream.ErrNoHeartbeat), errors.Is(err, nats.ErrConnectionReconnecting):
		return "", true
	case errors.As(err, &api):
		return "", api.Code == 503 || api.Code == 404
	}

	var syscallErr *os.SyscallError
	return "", errors.As(err, &syscallErr) || strings.Contains(err.Error(), "EOF") || strings.Contains(err.Error(), "digest")
}
