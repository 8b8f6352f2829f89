package student

// This file edits VS Code's launch.json, so that pressing F5 attaches the editor to "grade debug --editor".

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/tailscale/hujson"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// launchName is the name of our entry in VS Code's launch.json.
const launchName = "grade debug"

var launchPort = regexp.MustCompile(`"port"\s*:\s*(\d+)`)

// writeLaunch adds or updates our entry in .vscode/launch.json. It returns the folder to open in VS Code, which is the
// root of the Git repository that contains dir. Outside a repository, it is dir itself.
func (c *Commands) writeLaunch(dir string, port int) (folder string, err error) {
	folder, err = filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	folder, _ = repositoryOf(folder)

	file := filepath.Join(folder, ".vscode", "launch.json")
	old, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	updated, err := withLaunchEntry(old, port)
	if err != nil {
		return "", i18n.Errorf("can't update %s: %v", "无法更新 %s：%v", file, err)
	}

	if bytes.Equal(old, updated) {
		return folder, nil
	}
	return folder, c.disk.Apply(safewrite.Update(file, old, updated))
}

// withLaunchEntry returns the text of launch.json with our entry added or updated. It changes only the necessary bytes
// instead of encoding the JSON again, so the user's comments and formatting are preserved.
func withLaunchEntry(text []byte, port int) ([]byte, error) {
	entry := fmt.Sprintf(`{
      "name": %q,
      "type": "go",
      "request": "attach",
      "mode": "remote",
      "debugAdapter": "dlv-dap",
      "host": "127.0.0.1",
      "port": %d,
      "hideSystemGoroutines": true,
      "showPprofLabels": ["server"]
    }`, launchName, port)
	if len(bytes.Trim(text, "\ufeff \t\r\n")) == 0 {
		return fmt.Appendf(nil, "{\n  \"version\": \"0.2.0\",\n  \"configurations\": [\n    %s\n  ]\n}\n", entry), nil
	}

	replace := func(from, to int, by string) []byte {
		return append(append(bytes.Clone(text[:from]), by...), text[to:]...)
	}

	plain, err := plainJSON(text)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(plain, &struct{ Configurations []any }{}); err != nil {
		return nil, err
	}

	d := json.NewDecoder(bytes.NewReader(plain))
	d.Token() // skip the opening brace
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		if key != "configurations" {
			if err := d.Decode(new(any)); err != nil {
				return nil, err
			}
			continue
		}

		d.Token() // skip the opening bracket
		begin := int(d.InputOffset())
		if !d.More() {
			return replace(begin, begin, "\n    "+entry+"\n  "), nil
		}
		for d.More() {
			var raw json.RawMessage
			if err := d.Decode(&raw); err != nil {
				return nil, err
			}
			var existing struct{ Name string }
			end := int(d.InputOffset())
			err := json.Unmarshal(raw, &existing)
			if err == nil && existing.Name == launchName {
				from := end - len(raw)
				// Change only the port, because the user may have added settings to the entry.
				if at := launchPort.FindSubmatchIndex(raw); at != nil {
					return replace(from+at[2], from+at[3], strconv.Itoa(port)), nil
				}
				return replace(from, end, entry), nil
			}
		}
		return replace(begin, begin, "\n    "+entry+","), nil
	}
	return nil, errors.New("it has no configurations")
}

// plainJSON converts VS Code's dialect of JSON to standard JSON. It replaces a byte order mark, comments and trailing
// commas with spaces, so all offsets stay the same.
func plainJSON(text []byte) ([]byte, error) {
	// Append a line break, because the parser rejects a final // comment that doesn't end with one.
	return hujson.Standardize(append(bytes.Replace(text, []byte("\ufeff"), []byte("   "), 1), '\n'))
}
