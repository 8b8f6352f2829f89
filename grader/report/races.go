package report

// This file writes data races and the findings of the static checks (grade vet).

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/racedetector"
)

// Unless a report is verbose, it shortens its lists to these lengths.
const (
	shownRaces     = 3 // data races
	shownFindings  = 3 // findings of "grade vet"
	shownListItems = 4 // comma-separated items within a sentence
)

// Races describes the first few data races in the list. For the remaining races, it only names the variables. A
// verbose report describes all races, with their stacks.
func (r *Report) Races(list []grader.Race) {
	if r.opts.Ending != nil {
		r.endWithRaces(list)
	} else {
		r.listRaces(list)
	}
}

func (r *Report) listRaces(list []grader.Race) {
	shown := len(list)
	if !r.opts.Verbose {
		shown = min(shown, shownRaces)
	}
	for _, race := range list[:shown] {
		r.writeSection(r.localize(race.Title()), "")
		r.writeRace(race)
		r.Suggest(r.commandFor(view.RaceProblem(race)))
	}

	if rest := list[shown:]; len(rest) > 0 {
		r.printf("\n")
		text := i18n.Sprintf("More data races: %s.", "其他数据竞争：%s。", r.formatRaceVariables(rest))
		r.writeText("  ", r.localize(text), r.style.plain)
		r.Suggest(r.withFlags("grade race"))
	}
}

// writeRace explains a data race, below its heading.
func (r *Report) writeRace(race grader.Race) {
	for side, a := range race.Sides() {
		r.writeSentence(a.What, r.style.plain)
		r.quote("  ", []view.Line{view.RaceLine(race, side)})
		// If the variable was accessed without a lock, show the call stack, because the missing Lock often belongs in
		// a caller.
		if len(a.Stack) > 1 && (r.opts.Verbose || a.Locks == nil) {
			r.writeSentence(i18n.Sprintf("Called from %s.", "调用自 %s。", r.formatPlaces(a.Stack[1:])), r.style.dim)
		}
	}

	if len(race.Others) > 0 {
		text := i18n.Sprintf("Also without a lock: %s.", "同样没有持有锁的还有：%s。", r.formatPlaces(race.Others))
		r.writeSentence(text, r.style.plain)
	}
	r.writeSentence(race.FullAdvice(), r.style.plain)
}

// withFlags completes a suggested command with Options.WithFlags.
func (r *Report) withFlags(command string) string {
	if r.opts.WithFlags == nil {
		return command
	}
	return r.opts.WithFlags(command)
}

func (r *Report) formatPlaces(list []racedetector.Place) string {
	var texts []string
	for _, p := range list {
		texts = append(texts, p.String())
	}
	return r.joinFirstFew(texts)
}

// formatRaceVariables lists the variables of some races. If a variable's name is unknown, it uses the source position
// of the first access.
func (r *Report) formatRaceVariables(list []grader.Race) string {
	var names []string
	for _, race := range list {
		if race.Variable == "" && race.Sides() != nil {
			race.Variable = race.Accesses[0].At.String()
		}
		names = append(names, cmp.Or(race.Variable, r.localize(i18n.New("an unnamed variable", "某个未命名的变量"))))
	}
	return r.joinFirstFew(names)
}

// joinFirstFew joins the first few texts, or all of them in a verbose report.
func (r *Report) joinFirstFew(texts []string) string {
	comma := i18n.New(", ", "、").In(r.opts.Lang)
	if more := len(texts) - shownListItems; more > 0 && !r.opts.Verbose {
		return r.localize(i18n.Sprintf("%s and %d more", "%s，另有 %d 个",
			strings.Join(texts[:shownListItems], comma), more))
	}
	return strings.Join(texts, comma)
}

// writeRacesCommand suggests the quickest command that explains all of the races.
func (r *Report) writeRacesCommand(list []grader.Race) {
	command := "grade race"
	if !r.opts.HideSeeds && !seenInSeveralTests(list) {
		command = list[0].Command()
	}
	r.Suggest(r.withFlags(command))
}

func seenInSeveralTests(list []grader.Race) bool {
	for _, race := range list {
		if race.Test != list[0].Test {
			return true
		}
	}
	return false
}

// writeVet writes the findings of vet, and a note if the search for data races was incomplete. Failures matter more, so
// only a verbose report has both.
func (r *Report) writeVet(res *grader.Result) {
	if res.Status == grader.Failed && !r.opts.Verbose {
		return
	}

	if !res.RacesUnchecked.IsZero() {
		r.printf("\n")
		r.writeText("  ", r.localize(res.RacesUnchecked), r.style.dim)
	}

	if len(res.Vet) == 0 {
		return
	}
	r.writeSection(r.localize(i18n.New("Found by grade vet (costs no points)", "grade vet 的发现（不扣分）")), "")
	for i, f := range res.Vet {
		if i == shownFindings && !r.opts.Verbose {
			text := i18n.Sprintf("Add -v to see %d more.", "另有 %d 处，加上 -v 可查看。", len(res.Vet)-i)
			if isStored(res) { // the reader of a feedback file has no command to add a flag to
				text = i18n.Sprintf("Run grade vet to see %d more.", "另有 %d 处，请运行 grade vet 查看。", len(res.Vet)-i)
			}
			r.writeText("    ", r.localize(text), r.style.dim)
			break
		}
		finding := fmt.Sprintf("%s:%d: %s (%s)", f.File, f.Line, f.Message.In(r.opts.Lang), f.Check)
		r.writeText("    ", truncate(sanitize(finding), maxTextWidth), r.style.plain)
	}
}
