package queue

// This file connects to the NATS server that holds the queue of grading jobs, and retries failed requests. It also
// defines the events of both sides: senders, which add jobs, and workers, which grade them.

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/internal/i18n"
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
	// Err is the cause, for Lost, Damaged, and a Finished job that will be retried. An event whose Kind has no exported
	// name is a notice about a worker, and Err is the whole message.
	Err error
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
	Lost      EventKind = "lost"    // the server does not answer or is full, and the client retries
	Crew      EventKind = "crew"    // the number of workers changed
	Took      EventKind = "took"    // a worker started a job
	Finished  EventKind = "done"    // a worker finished a job
	Damaged   EventKind = "damaged" // a job, input or result in the queue is unreadable and will be recreated

	workerFailed    EventKind = "failed"    // a worker could not finish a job
	workerSick      EventKind = "sick"      // a worker fails its self-test, and takes no jobs
	workerRecovered EventKind = "recovered" // a sick worker has passed its self-test
)

func failedEvent(w workerInfo) Event {
	return Event{Kind: workerFailed, Err: i18n.Errorf("the worker on %s could not finish a submission: %v",
		"%s 上的 worker 没能评完一份提交：%v", w.Machine, w.Problem)}
}

func sickEvent(w workerInfo) Event {
	return Event{Kind: workerSick, Err: i18n.Errorf("the worker on %s takes no submissions until it passes its self-test: %v",
		"%s 上的 worker 在通过自检之前不再接收提交：%v", w.Machine, w.Problem)}
}

func recoveredEvent(w workerInfo) Event {
	return Event{Kind: workerRecovered, Err: i18n.Errorf("the worker on %s has passed its self-test",
		"%s 上的 worker 已通过自检", w.Machine)}
}

// Address checks a queue's URL and returns it without the user, the password and the token.
func Address(urls string) (shown string, err error) {
	var all []string
	for s := range strings.SplitSeq(urls, ",") {
		// Don't return the error of url.Parse: it contains the URL, including the password.
		u, err := url.Parse(strings.TrimSpace(s))
		if err != nil || !isServerURL(u) {
			return "", &Error{Kind: badAddress}
		}
		all = append(all, u.Scheme+"://"+u.Host)
	}
	return strings.Join(all, ","), nil
}

// isServerURL reports whether u has a scheme that NATS supports, a host, and no path.
func isServerURL(u *url.URL) bool {
	knownScheme := slices.Contains([]string{"nats", "tls", "ws", "wss"}, u.Scheme)
	// In nats://ann:12#3@host, the # is part of the password, but url.Parse finds the host ann:12.
	cutsPassword := strings.Contains(u.RawQuery+u.Fragment, "@")
	return knownScheme && u.Host != "" && strings.Trim(u.Path, "/") == "" && !cutsPassword
}

// A client is a connection to the queue that survives restarts of the server.
type client struct {
	options Options
	server  string // the server's URL, without credentials
	nc      *nats.Conn
	js      jetstream.JetStream
	denied  atomic.Pointer[error] // the latest permission error, which the server reports asynchronously
	removed atomic.Int64          // the number of objects and jobs that this client has deleted
	onFull  func(error)           // if not nil, it is called when a request has to wait for room on the server

	mayCreate       bool // whether to create missing streams and buckets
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
func connect(ctx context.Context, o Options) (*client, error) { return dial(ctx, o, true) }

// dial waits for the server and opens the queue. Unless mayCreate is true, the queue must exist.
func dial(ctx context.Context, o Options, mayCreate bool) (*client, error) {
	server, err := Address(o.URL)
	if err != nil {
		return nil, err
	}
	if o.Patience <= 0 {
		o.Patience = DefaultPatience
	}

	q := &client{options: o, server: server, mayCreate: mayCreate}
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
	fromFiles, err := o.readFiles(server)
	if err != nil {
		return nil, err
	}
	opts = append(opts, fromFiles...)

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

// readFiles returns the NATS options for the credentials and certificates. It fails if a file is unusable.
func (o Options) readFiles(server string) (opts []nats.Option, _ error) {
	for _, f := range []struct {
		name     string
		option   nats.Option
		expected i18n.Text
	}{
		{o.Creds, nats.UserCredentials(o.Creds), i18n.New(
			"--queue-creds: expected a .creds file with a user's JWT and seed",
			"--queue-creds：应为含有用户 JWT 和种子的 .creds 文件")},
		{o.CA, nats.RootCAs(o.CA), i18n.New(
			"--queue-ca: expected a file with certificates in PEM format",
			"--queue-ca：应为 PEM 格式的证书文件")},
		{o.Cert, nats.ClientCert(o.Cert, o.Key), i18n.New(
			"--queue-cert and --queue-key: expected a certificate and its private key, in PEM format",
			"--queue-cert 和 --queue-key：应为 PEM 格式的证书及其私钥")},
	} {
		if f.name == "" {
			continue
		}
		_, err := os.Stat(f.name)
		if err == nil {
			err = f.option(new(nats.Options)) // an option parses its file when it is applied
		}
		if err != nil {
			return nil, &Error{Kind: denied, server: server, cause: err, text: i18n.Sprintf("%v: %v", "%v：%v", f.expected, err)}
		}
		opts = append(opts, f.option)
	}
	return opts, nil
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
			return &Error{Kind: denied, server: q.server, cause: *refused}
		}

		kind, temporary := classifyError(err)
		if kind == noJetStream && time.Since(begin) < 5*time.Second {
			temporary = true // JetStream may still be starting
		}
		waited := time.Since(begin)
		switch {
		case !temporary && kind == "":
			return err
		case !temporary:
			return &Error{Kind: kind, server: q.server, cause: err}
		case waited >= q.options.Patience:
			return &Error{Kind: cmp.Or(kind, Unreachable), server: q.server, waited: waited.Round(time.Second), cause: err}
		}

		if try == 2 && kind == full {
			err = &Error{Kind: full, server: q.server, cause: err}
			if q.onFull != nil {
				q.onFull(err)
			}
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
