package pins

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// Progress remembers which programs were graded again since the pins last changed. It is kept in a file, so that the
// table of verdicts can be repeated in pieces, or resumed after an interruption. It is safe for concurrent use.
type Progress struct {
	file string
	mu   sync.Mutex
	text string // the hash of the pins, and then one program per line
}

// OpenProgress reads the progress in a file. It starts anew if the file is missing, or was written for other pins. It
// does the same if the recorded pins differ, because then a program may need other tests than it was graded with.
func OpenProgress(file string, recorded, now Pins) (*Progress, error) {
	old, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	p := &Progress{file: file, text: digest(recorded.String(), now.String()) + "\n"}
	if strings.HasPrefix(string(old), p.text) {
		p.text = string(old)
	}
	return p, os.MkdirAll(filepath.Dir(file), 0o777)
}

// Has reports whether the program was graded again.
func (p *Progress) Has(program string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Contains(p.text, "\n"+program+"\n")
}

// Add records that the program was graded again.
func (p *Progress) Add(program string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text += program + "\n"
	return os.WriteFile(p.file, []byte(p.text), 0o666)
}
