package batch

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The test isn't parallel, because it replaces Version.
func TestMemoComputesOnlyWhatItsFileLacks(t *testing.T) {
	file := filepath.Join(t.TempDir(), "memo")
	flipLastBit := func() {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		data[len(data)-2] ^= 1
		writeFile(t, file, data)
	}

	for _, command := range []struct {
		name           string
		before         func()
		keys, computed []string
	}{
		{"the first command", func() {}, []string{"a", "b", "a"}, []string{"a", "b"}},
		{"a new key", func() {}, []string{"a", "c"}, []string{"c"}},
		{"a key that the last command didn't use", func() {}, []string{"a", "b"}, []string{"b"}},
		{"a damaged file", flipLastBit, []string{"a", "b"}, []string{"a", "b"}},
		{"another version", func() { useVersion(t, "v9") }, []string{"a"}, []string{"a"}},
	} {
		command.before()
		m := &memo{file: file}
		var computed []string
		for _, key := range command.keys {
			value, err := remember(m, key, func() (string, error) {
				computed = append(computed, key)
				return key + key, nil
			})
			if err != nil || value != key+key {
				t.Errorf("%s: the value of %s is %q (%v), expected %q", command.name, key, value, err, key+key)
			}
		}
		if diff := cmp.Diff(command.computed, computed); diff != "" {
			t.Errorf("%s: computed keys (-want +got):\n%s", command.name, diff)
		}
		if err := m.save(); err != nil {
			t.Fatal(err)
		}
	}
}
