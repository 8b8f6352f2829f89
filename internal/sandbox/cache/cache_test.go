package cache

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestADamagedFileCountsAsMissing(t *testing.T) {
	const data = "machine code"
	file := filepath.Join(t.TempDir(), "file")
	Write(file, []byte(data))
	intact, err := os.ReadFile(file)
	if got := Read(file); err != nil || string(got) != data {
		t.Fatalf("read %q, %v", got, err)
	}

	damaged := [][]byte{slices.Concat(intact, []byte{0}), slices.Concat(intact, intact)}
	for i := range intact {
		damaged = append(damaged, intact[:i], intact[i+1:], make([]byte, i+1))
		for bit := range 8 {
			flipped := slices.Clone(intact)
			flipped[i] ^= 1 << bit
			damaged = append(damaged, flipped)
		}
	}
	for _, content := range damaged {
		if err := os.WriteFile(file, content, 0o666); err != nil {
			t.Fatal(err)
		}
		if Read(file) != nil {
			t.Errorf("the file %q counts as intact", content)
		}
	}
}

func TestTrimRemovesLeastRecentlyUsed(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "wazero"), 0o777); err != nil {
		t.Fatal(err)
	}
	for i, name := range []string{"b", "a", "d", "c"} { // from the oldest to the newest
		path := filepath.Join(dir, "wazero", name)
		Write(path, make([]byte, 100-checksumSize))
		when := time.Unix(int64(1000+i), 0)
		if err := os.Chtimes(path, when, when); err != nil {
			t.Fatal(err)
		}
	}

	left := func() (names []string) {
		entries, err := os.ReadDir(filepath.Join(dir, "wazero"))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	}

	Trim(dir, 400)
	if got := left(); len(got) != 4 {
		t.Errorf("below the limit only %q are left", got)
	}

	// Reading "b" makes it the most recently used file. Each file has 100 bytes, so two files fit.
	Read(filepath.Join(dir, "wazero", "b"))
	Trim(dir, 250)
	if got := left(); !slices.Equal(got, []string{"b", "c"}) {
		t.Errorf("%q are left, expected b and c", got)
	}
}
