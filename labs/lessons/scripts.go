package lessons

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A script is a named script of lesson.json, or the scenario of a task that continues one.
type script struct {
	From    string
	Script  []string
	Actions []Action
	Story   []struct {
		Actions []Action
		Until   float64
	}
}

// expandScripts copies the named scripts of a lesson.json into the scenarios of the tasks that continue them,
// so that [Scenario.Patched] returns a task's whole cluster. opening is the lesson's own actions.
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

// expand returns s with the lines and actions of all the scripts that it continues.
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
			actions = opening
		}
		for _, sentence := range base.Story {
			actions = slices.Concat(actions, sentence.Actions, []Action{{At: &sentence.Until, Do: "wait"}})
		}

		s.From = base.From
		s.Actions = slices.Concat(actions, s.Actions)
		if len(s.Script) == 0 || !strings.HasPrefix(s.Script[0], "kind ") {
			s.Script = slices.Concat(base.Script, s.Script)
		}
	}
	return s, nil
}
