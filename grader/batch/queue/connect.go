package queue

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

// Options says where the queue is and how to connect.
type Options struct {
	// URL is nats://HOST:PORT, tls://..., ws://... or wss://..., if necessary with
	// user:password@ or token@ before the host. Commas separate several servers of one
	// cluster.
	URL                  string
	Creds, CA, Cert, Key string // files: NATS credentials, authorities, this end's certificate and key; "" for none
	// Patience is how long to wait for the server. 0 means DefaultPatience.
	Patience time.Duration
	// Tell, if not nil, is called with events to show to the user.
	Tell func(Event)
}

// DefaultPatience is long enough for a restart of the server and its machine.
const DefaultPatience = 10 * time.Minute

// Event is something to show to the user.
type Event struct {
	Kind   EventKind
	Server string // without the user and the password
	Err    error  // Lost: why
	// Workers is the number of workers that answer. Others of them run another version, such
	// as Other.
	Workers, Others int
	Other           string
	Key             string // Took, Finished, Damaged: a grading's
	Tries           int    // Took: how many workers have tried it, including this one
	Verdict         string // Finished
}

// EventKind is the kind of an event.
type EventKind string

const (
	Connected EventKind = "connected"
	Lost      EventKind = "lost"    // the server does not answer, and the client retries
	Crew      EventKind = "crew"    // the number of workers has changed
	Took      EventKind = "took"    // a worker starts a grading
	Finished  EventKind = "done"    // a worker has stored a result
	Damaged   EventKind = "damaged" // something in the queue cannot be read and is made anew
)

// Kind is the reason why a queue can't be used.
type Kind string

const (
	BadAddress    Kind = "bad address"
	Unreachable   Kind = "unreachable"    // for longer than the patience
	Denied        Kind = "denied"         // by user, password, credentials, certificate or permission
	NoJetStream   Kind = "no jetstream"   // the server runs without JetStream
	WrongSettings Kind = "wrong settings" // a stream of that name has other settings
	OtherGrader   Kind = "other grader"   // all work is for another version
	NoWorkers     Kind = "no workers"     // none answered for longer than the patience
	OnlyOthers    Kind = "other workers"  // those that answered were of another grader
)

// Error explains why a queue can't be used.
type Error struct {
	Kind   Kind
	Server string        // without user and password
	Waited time.Duration // Unreachable, NoWorkers, OnlyOthers
	Ours   string        // OtherGrader, OnlyOthers: our version
	Theirs string        // and the other version
	Err    error         // the cause, if there is one
}

func (e *Error) Unwrap() error { return e.Err }

func (e *Error) Error() string {
	s := map[Kind]string{
		BadAddress:    "expected the queue's address as nats://HOST:PORT or tls://HOST:PORT, with user:password@ or token@ before the host if need be",
		Unreachable:   fmt.Sprintf("the queue at %s did not answer for %v", e.Server, e.Waited),
		Denied:        fmt.Sprintf("the queue at %s refuses the connection", e.Server),
		NoJetStream:   fmt.Sprintf("the server at %s runs without JetStream: start it with nats-server -js", e.Server),
		WrongSettings: fmt.Sprintf("the queue at %s is set up in another way than expected", e.Server),
		OtherGrader:   fmt.Sprintf("all work in the queue at %s is for %s; this worker is %s: install the same grader and Go on both", e.Server, e.Theirs, e.Ours),
		NoWorkers:     fmt.Sprintf("no worker answered at %s for %v: start some with grade batch worker", e.Server, e.Waited),
		OnlyOthers:    fmt.Sprintf("only workers of another grader answered at %s for %v: they are %s, this batch needs %s", e.Server, e.Waited, e.Theirs, e.Ours),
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
		// The error of url.Parse contains the URL, and with it the password.
		u, err := url.Parse(strings.TrimSpace(s))
		if err != nil || !isServerURL(u) {
			return "", &Error{Kind: BadAddress}
		}
		all = append(all, u.Scheme+"://"+u.Host)
	}
	return strings.Join(all, ","), nil
}

// isServerURL reports whether a URL has a scheme of NATS, a host, and no path.
func isServerURL(u *url.URL) bool {
	knownScheme := slices.Contains([]string{"nats", "tls", "ws", "wss"}, u.Scheme)
	return knownScheme && u.Host != "" && strings.Trim(u.Path, "/") == ""
}

// client is a connection to the queue that survives restarts of the server.
type client struct {
	options Options
	server  string
	nc      *nats.Conn
	js      jetstream.JetStream
	denied  atomic.Pointer[error] // what the server refused, told out of turn

	ready           bool // the rest is set
	work            jetstream.Stream
	inputs, results jetstream.ObjectStore
}

// The time limit for one answer. A result can have megabytes.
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
		nats.Name("raftlab"), nats.Timeout(requestTimeout), nats.MaxReconnects(-1), nats.ReconnectWait(500 * time.Millisecond),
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

// retry calls f until it succeeds, fails with an error that waiting can't fix, or the patience
// is over. Each call gets a context with the time limit for one answer.
func (q *client) retry(ctx context.Context, f func(context.Context) error) error {
	return q.retryWithTimeout(ctx, requestTimeout, f)
}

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
			// The server may come back empty. Create the streams again, so that the work can
			// be sent again.
			setUpCtx, cancel := context.WithTimeout(ctx, requestTimeout)
			q.setUp(setUpCtx)
			cancel()
		}
		if refused := q.denied.Load(); refused != nil {
			return &Error{Kind: Denied, Server: q.server, Err: *refused}
		}
		kind, temporary := classifyError(err)
		if kind == NoJetStream && time.Since(begin) < 5*time.Second {
			temporary = true // it may still be starting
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

// classifyError classifies an error and reports whether waiting may fix it.
func classifyError(err error) (kind Kind, temporary bool) {
	var cert *tls.CertificateVerificationError
	var authority x509.UnknownAuthorityError
	var host x509.HostnameError
	var record tls.RecordHeaderError
	var api *jetstream.APIError
	switch {
	case errors.Is(err, nats.ErrAuthorization), errors.Is(err, nats.ErrAuthExpired), errors.Is(err, nats.ErrAuthRevoked),
		errors.Is(err, nats.ErrPermissionViolation), errors.Is(err, nats.ErrNkeysNotSupported), errors.Is(err, nats.ErrNoUserCB),
		errors.As(err, &cert), errors.As(err, &authority), errors.As(err, &host), errors.As(err, &record),
		errors.Is(err, nats.ErrSecureConnRequired), errors.Is(err, nats.ErrSecureConnWanted),
		strings.Contains(err.Error(), "tls: "), strings.Contains(err.Error(), "nkeys: "):
		return Denied, false
	case errors.Is(err, jetstream.ErrJetStreamNotEnabled), errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount):
		return NoJetStream, false
	case errors.Is(err, nats.ErrConnectionClosed): // for good: nats.go gives up after two refusals of a user
		return Unreachable, false
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, nats.ErrTimeout), errors.Is(err, nats.ErrNoServers),
		errors.Is(err, nats.ErrNoResponders), errors.Is(err, nats.ErrDisconnected), errors.Is(err, nats.ErrReconnectBufExceeded),
		errors.Is(err, nats.ErrStaleConnection), errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, nats.ErrNoStreamResponse),
		errors.Is(err, jetstream.ErrNoHeartbeat), errors.Is(err, nats.ErrConnectionReconnecting):
		return "", true
	case errors.As(err, &api):
		return "", api.Code == 503 || api.Code == 404
	}
	var syscallErr *os.SyscallError
	return "", errors.As(err, &syscallErr) || strings.Contains(err.Error(), "EOF") || strings.Contains(err.Error(), "digest")
}
