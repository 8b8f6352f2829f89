package batch

// This file tells the instructor how each input file was interpreted, so that a mix-up is noticed immediately:
//
//	week3.zip: 118 submissions from Canvas; 2 without Go code
//	teams.csv: teams of week3.zip
//	extensions.csv: extensions; replaces the version of 3 October

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// announceFiles tells the instructor how each input file was interpreted. The list `overruled` contains the paths of
// files that have no effect: the instructor already passed them earlier, and a newer file has overridden them since.
func (b *batchRun) announceFiles(in *ledger.Input, overruled []string) {
	announce := func(path string, what ...i18n.Text) {
		b.notify(i18n.Sprintf("%s: %s", "%s：%s", filepath.Base(path), i18n.Join(what, semicolon)))
	}

	if len(b.old.log) == 0 {
		announce(b.o.Store.dir, i18n.New("new results folder, without earlier attempts", "新的结果文件夹，没有之前的提交"))
	}
	if c := b.o.Course; c.file != nil {
		what := []i18n.Text{i18n.New("course file", "课程文件")}
		if keys := differingKeys("", b.old.course.rawSettings, c.rawSettings); keys != nil && b.old.course.stored != nil {
			what = append(what, i18n.Sprintf("changes %s", "改变了 %s", joinFirstTen(keys)))
		}
		announce(c.file.Source, what...)
	}

	var downloads []string
	for _, f := range in.Files() {
		if f.Attempts != nil {
			downloads = append(downloads, filepath.Base(f.Source))
		}
	}
	for _, f := range in.Files() {
		// There is no file to describe if the caller filled in Class.Students directly.
		if f.Source == "" {
			continue
		}
		what := b.describeContents(f, downloads)
		versions, replaces := b.describeEarlierVersions(f)
		if slices.Contains(overruled, f.Source) && !replaces {
			versions = []i18n.Text{i18n.New(
				"passed before, and a later table overrules it. To go back, --withdraw the later one",
				"之前已经给出过，现在以更晚的表格为准。要恢复使用它，请用 --withdraw 撤回更晚的表格")}
		}
		announce(f.Source, append(what, versions...)...)
	}
}

// describeContents returns phrases that summarize an input file, such as "118 submissions from Canvas". The list
// `downloads` names the files with submissions that the instructor passed together with f.
func (b *batchRun) describeContents(f *ledger.File, downloads []string) (what []i18n.Text) {
	if f.Attempts != nil {
		text := i18n.Sprintf("%d submissions", "%d 份提交", len(f.Attempts))
		empty := 0
		if len(f.Attempts) == 1 {
			text = i18n.Sprintf("submission of %s", "%s 的提交", f.Attempts[0].ID)
		}
		if system := f.Attempts[0].System; system != lms.Plain {
			text = i18n.Sprintf("%s from %s", "%s，来自 %s", text, system)
		}
		for _, a := range f.Attempts {
			if !b.updated.hasCode(a.Submission) {
				empty++
			}
		}
		what = append(what, text)
		if empty > 0 {
			what = append(what, i18n.Sprintf("%d without Go code", "%d 份没有 Go 代码", empty))
		}
	}

	for _, t := range f.Tables {
		if t.Book != nil {
			what = append(what, i18n.Sprintf("grade book of %s", "%s 的成绩册", t.Book.System))
		}
		var columns []i18n.Text
		if t.HasTimes() {
			columns = append(columns, i18n.New("times", "提交时间"))
		}
		if t.Grouping == ledger.Teams {
			columns = append(columns, i18n.New("teams", "小组"))
		} else if t.Grouping != "" {
			columns = append(columns, i18n.New("groups", "分组"))
		}
		if text := i18n.Join(columns, i18n.New(" and ", "和")); columns != nil && downloads != nil {
			what = append(what, i18n.Sprintf("%s of %s", "%[2]s 的%[1]s", text, joinFirstTen(downloads)))
		} else if columns != nil {
			what = append(what, i18n.Sprintf("%s, without a download", "%s，没有同时给出下载文件", text))
		}
		if t.HasTimes() && !b.o.Course.hasDeadline() {
			what = append(what, i18n.New("nobody is late, because no course file sets a deadline", "没有课程文件设置截止时间，所以没有人算迟交"))
		}
		if t.HasExtensions() {
			what = append(what, i18n.New("extensions", "延期"))
		}
		if t.HasFreeDays {
			what = append(what, i18n.New("remaining free late days", "剩余的免罚迟交天数"))
		}
	}

	if what == nil {
		what = append(what, i18n.New("names only, without times, teams or extensions", "只有名单，没有提交时间、小组或延期"))
	}
	return what
}

// describeEarlierVersions returns phrases such as "replaces the version of 3 October" if f is an edited version of a
// file that was passed earlier. The result `replaces` is then true. The phrases also mention earlier rosters that
// still count, in case the instructor meant to replace them.
func (b *batchRun) describeEarlierVersions(f *ledger.File) (what []i18n.Text, replaces bool) {
	if f.Tables == nil || b.entry.Input == nil {
		return nil, false
	}

	status := make(map[string]ledger.Status)
	for _, earlier := range b.updated.log.Given() {
		status[earlier.ID()+earlier.From] = earlier.Status
	}

	var others []string
	for _, earlier := range b.old.log.Given() {
		if earlier.Status != ledger.InUse || earlier.ID() == f.ID() {
			continue
		}
		switch now := status[earlier.ID()+earlier.From]; {
		case now == ledger.Corrected && earlier.Source == f.Source:
			at := earlier.Received.In(cmp.Or(b.o.Course.zone, time.UTC))
			what = append(what, i18n.Sprintf(
				"replaces the version of %s",
				"取代 %s的版本", i18n.New(at.Format("2 January"), at.Format("1 月 2 日"))))
		case now == ledger.InUse && earlier.IsList() && f.IsList():
			bothExtend := earlier.Tables[0].HasExtensions() && f.Tables[0].HasExtensions()
			if earlier.Source == f.Source || bothExtend {
				others = append(others, filepath.Base(earlier.Source)+" ("+earlier.ID()+")")
			}
		}
	}

	replaces = what != nil
	if others != nil {
		what = append(what, i18n.Sprintf(
			"earlier rosters still count, unless you --withdraw them: %s",
			"之前的名单仍然有效，除非用 --withdraw 撤回：%s", joinFirstTen(others)))
	}
	return what, replaces
}

// differingKeys returns the settings, such as "late.per_day", that differ between two decoded course files. It
// descends one level into TOML tables, and prefix is "" at the top level.
func differingKeys(prefix string, a, b map[string]any) (keys []string) {
	for _, key := range keysOfBoth(a, b) {
		x, isTable := a[key].(map[string]any)
		y, isTableToo := b[key].(map[string]any)
		if prefix == "" && (isTable || isTableToo) {
			keys = append(keys, differingKeys(key+".", x, y)...)
		} else if fmt.Sprint(a[key]) != fmt.Sprint(b[key]) {
			keys = append(keys, prefix+key)
		}
	}
	return keys
}

// keysOfBoth returns the keys that are in at least one of two maps, sorted.
func keysOfBoth(a, b map[string]any) []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(all)
	return slices.Compact(all)
}
