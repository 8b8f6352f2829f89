package batch

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
)

// Version returns grader.Version. For a development build, it appends a hash of the executable, because two such
// builds may grade differently.
var Version = sync.OnceValue(func() string {
	v := grader.Version()
	if !strings.HasPrefix(v, "devel") && !strings.Contains(v, "dirty") {
		return v
	}

	name, err := os.Executable()
	if err != nil {
		return v
	}
	f, err := os.Open(name)
	if err != nil {
		return v
	}
	defer f.Close()

	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return v
	}
	return v + "+" + hex.EncodeToString(h.Sum(nil))[:12]
})
