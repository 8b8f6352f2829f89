package lessons

// This file resolves the key "from" in lesson.json. A lesson can define named scripts, each with a cluster's setup and
// actions. With "from", a task or another script starts where a named script ends (FORMAT.md, section 8.1).

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A script is either a named script or a task's scenario.
type script struct {
	From    string   // the script to continue: "NAME", or "NAME:N" to start after sentence N of its Story
	Script  []string // setup lines, such as "servers 5"
	Actions []Action
	// Story is the script's narrated animation, with one element per sentence. Until is the sentence's end in ms.
	Story []struct {
		Actions []Action
		Until   float64
	}
}

// expandScripts resolves the key "from" in each task's scenario, by copying in the named scripts that the task
// continues. [Scenario.Patched] then returns the task's complete cluster. The parameter data is the content of
// lesson.json, and the parameter opening contains the actions of the lesson's own scenario.
func expandScripts(data []byte, tasks []Task, opening []Action) error {
	var file struct {
		Scripts map[string]script
		Tasks   []struct{ Scenario script }
	}
	if err := json.Unmarshal(data, &file); err != nil {
		return err
	}

	for i, task := range file.Tasks {
		if task.Scenario.From == "" {
			continue
		}
		whole, err := task.Scenario.expand(file.Scripts, opening)
		if err != nil {
			return fmt.Errorf("task %s: %w", tasks[i].ID, err)
		}

		lines, err := json.Marshal(map[string][]string{"script": whole.Script})
		if err != nil {
			return err
		}
		tasks[i].Scenario = &Scenario{Actions: whole.Actions}
		if err := json.Unmarshal(lines, tasks[i].Scenario); err != nil {
			return err
		}
	}
	return nil
}

// expand follows the chain of From references, and prepends the setup lines and actions of those scripts to s.
func (s script) expand(scripts map[string]script, opening []Action) (script, error) {
	for depth := 0; s.From != ""; depth++ {
		name, count, _ := strings.Cut(s.From, ":")
		base, ok := scripts[name]
		if !ok || depth >= len(scripts) {
			return s, fmt.Errorf("script %q doesn't exist, or continues itself", name)
		}
		if n, err := strconv.Atoi(count); err == nil && n >= 0 && n < len(base.Story) {
			base.Story = base.Story[:n]
		}

		actions := base.Actions
		if actions == nil && base.From == "" {
			// The first script in the chain defines no actions, so it inherits the lesson's.
			actions = opening
		}
		for _, sentence := range base.Story {
			actions = slices.Concat(actions, sentence.Actions, []Action{{At: &sentence.Until, Do: "wait"}})
		}

		s.From = base.From
		s.Actions = slices.Concat(actions, s.Actions)
		// A script that begins with "kind" inherits no setup lines.
		if len(s.Script) == 0 || !strings.HasPrefix(s.Script[0], "kind ") {
			s.Script = slices.Concat(base.Script, s.Script)
		}
	}
	return s, nil
}
