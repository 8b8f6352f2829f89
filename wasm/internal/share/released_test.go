package share_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftlab/raftlab/wasm/internal/share"
)

// Each file in testdata/released is a dump of the key-value store of an earlier release. The stored runs must still
// download, and their short links must still redirect.
func TestRunsOfEarlierReleasesOpen(t *testing.T) {
	files, err := filepath.Glob("testdata/released/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no stores: %v", err)
	}

	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		kept := store{values: map[string][]byte{}}
		if err := json.Unmarshal(data, &kept.values); err != nil || len(kept.values) == 0 {
			t.Fatalf("%s: %d runs, %v", file, len(kept.values), err)
		}

		s := &share.Service{Store: kept, Writes: fakeLimiter{ok: true}, Reads: fakeLimiter{ok: true},
			Lifetime: 24 * time.Hour, Now: time.Now, Log: t.Logf}
		for id := range kept.values {
			for path, want := range map[string]int{"/api/runs/" + id: http.StatusOK, "/s/" + id: http.StatusFound} {
				w := httptest.NewRecorder()
				r := httptest.NewRequestWithContext(context.Background(), http.MethodGet, "http://example.test"+path, nil)
				s.ServeHTTP(w, r)
				if w.Code != want {
					t.Errorf("%s: GET %s: found %d, expected %d: %s", file, path, w.Code, want, w.Body)
				}
			}
		}
	}
}
