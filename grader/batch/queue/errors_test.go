package queue

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/internal/dev/natstest"
	"github.com/raftlab/raftlab/internal/i18n"
)

// startConfigured starts a server with the given configuration file, and waits until it accepts connections.
func startConfigured(t *testing.T, text string) *natstest.Server {
	t.Helper()
	conf := filepath.Join(t.TempDir(), "nats.conf")
	if err := os.WriteFile(conf, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s := natstest.Start(t, "-c", conf)
	if q, err := connect(t.Context(), Options{URL: s.URL(), Patience: time.Minute}); err == nil {
		q.nc.Close()
	}
	return s
}

// If a server's limits don't suit the queue, the error names the setting to change, in both languages.
func TestLimitsOfTheServer(t *testing.T) {
	t.Parallel()
	account := func(limits string) string {
		return "accounts { A { users: [{user: a, password: p}], jetstream: {" + limits + "} } }\nno_auth_user: a\n"
	}
	for _, c := range []struct {
		config  string
		kind    Kind
		setting string
	}{
		{"max_payload: 64KB", wrongSettings, "max_payload"},
		{account("max_bytes_required: true"), wrongSettings, "max_bytes_required"},
		{account("max_streams: 2"), wrongSettings, "JetStream"},
		{account("max_file: 100KB"), full, "max_file"},
		{"jetstream { max_file_store: 100KB }", full, "max_file_store"},
	} {
		t.Run(c.setting, func(t *testing.T) {
			t.Parallel()
			o := Options{URL: startConfigured(t, c.config).URL(), Patience: 2 * time.Second}
			j := emptyJob(t, batch.Version())
			j.Zip = make([]byte, 1<<20)
			rand.Read(j.Zip)

			_, err := send(t.Context(), o, j)
			e, ok := errors.AsType[*Error](err)
			if !ok {
				t.Fatalf("got the error %v, want an *Error", err)
			}
			checkError(t, "the batch", e, c.kind, c.setting)
			if zh := i18n.Message(e).Zh; !strings.Contains(zh, c.setting) {
				t.Errorf("want %q in the Chinese message %q", c.setting, zh)
			}
			t.Log(err)
		})
	}
}

// Only an error about a limit advises to raise the limits.
func TestAdviceForServerErrors(t *testing.T) {
	for code, advice := range map[jetstream.ErrorCode]string{10026: "Raise", 10049: "server's log", storeFailed: "server's log"} {
		cause := &jetstream.APIError{Code: 500, ErrorCode: code, Description: "permission denied"}
		kind, _ := classifyError(cause)
		if err := error(&Error{Kind: kind, cause: cause}); !strings.Contains(err.Error(), advice) || !errors.Is(err, cause) {
			t.Errorf("%d: %v", code, err)
		}
	}
}

// A password with special characters works if it is percent-encoded, as the error for a bad address advises.
func TestEncodedPassword(t *testing.T) {
	t.Parallel()
	s := natstest.Start(t, "--user", "ann", "--pass", "a/b,c%d")
	open(t, Options{URL: strings.Replace(s.URL(), "//", "//ann:a%2Fb%2Cc%25d@", 1), Patience: time.Minute})
}

// A worker that may not fetch jobs gets no answer from the server. It must not mistake that for an empty queue.
func TestWorkerMayNotFetch(t *testing.T) {
	t.Parallel()
	s := startConfigured(t, `authorization { users = [
	{ user: a, password: p, permissions: { publish: { deny: ["$JS.API.CONSUMER.MSG.NEXT.>"] } } }
] }`)
	err := <-startWorker(t, newWorker(t, Options{URL: strings.Replace(s.URL(), "//", "//a:p@", 1), Patience: time.Minute}))
	if e, ok := errors.AsType[*Error](err); !ok || e.Kind != denied {
		t.Error(err)
	}
}
