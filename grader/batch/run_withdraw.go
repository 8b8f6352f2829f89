package batch

// This file implements --withdraw, which takes back an input file of an earlier command. Nothing is deleted. A new
// entry in the results folder's ledger (its log of inputs) marks the file, and grades are computed as if the file had
// never been passed.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/internal/i18n"
)

// findWithdrawals looks up the files in Options.Withdraw. It returns one withdrawal for each time that an earlier
// command passed one of these files. knownPath converts a path to the form in which it was stored. The two forms
// differ if the results folder has moved.
func (b *batchRun) findWithdrawals(knownPath func(string) string) (list []ledger.Withdrawal, err error) {
	if b.o.Withdraw == nil {
		return nil, nil
	}

	all := b.old.log.Given()
	for _, name := range b.o.Withdraw {
		path := knownPath(absolutePath(name))
		found, err := findInputFiles(all, name, path)
		if err != nil {
			return nil, err
		}
		for _, file := range found {
			if file.Status == ledger.Withdrawn {
				b.notify(i18n.Sprintf("Already withdrawn: %s", "此前已撤回：%s", describeInputFile(file)))
			} else {
				b.notify(i18n.Sprintf("Withdrawing %s", "撤回 %s", describeInputFile(file)))
			}
			for _, ref := range file.Refs {
				list = append(list, ledger.Withdrawal{Ref: ref, Folder: file.From == path})
			}
		}
	}
	return list, nil
}

// findInputFiles returns the files that one argument of --withdraw refers to. `name` is the argument as typed: an ID
// from inputs.csv, a results folder that was merged into this one, a path, or the end of a path. `path` is the same
// argument as an absolute path. It is an error if a path matches several versions of a file, not counting withdrawn
// versions.
func findInputFiles(all []*ledger.Given, name, path string) ([]*ledger.Given, error) {
	where := func(fits func(*ledger.Given) bool) []*ledger.Given {
		return slices.DeleteFunc(slices.Clone(all), func(g *ledger.Given) bool { return !fits(g) })
	}
	if found := where(func(g *ledger.Given) bool { return g.ID() == name || g.From == path }); len(found) > 0 {
		return found, nil
	}

	found := where(func(g *ledger.Given) bool { return g.Source == path })
	// The file may have moved or come from another machine, so try the end of the path.
	if len(found) == 0 {
		end := "/" + filepath.ToSlash(filepath.Clean(name))
		found = where(func(g *ledger.Given) bool { return strings.HasSuffix(filepath.ToSlash(g.Source), end) })
	}
	if len(found) == 0 {
		return nil, i18n.Errorf(
			"--withdraw: the results folder has no input %q. inputs.csv lists them all. To replace a course file, pass another one with --course",
			"--withdraw：结果文件夹里没有输入 %q。完整列表在 inputs.csv 中。要更换课程文件，请用 --course 给出另一个", name)
	}

	var versions []string
	for _, g := range found {
		sameVersion := func(v string) bool { return strings.HasPrefix(v, g.ID()) }
		if g.Status != ledger.Withdrawn && !slices.ContainsFunc(versions, sameVersion) {
			versions = append(versions, g.ID()+" ("+g.Received.Format("2006-01-02 15:04 UTC")+")")
		}
	}
	if len(versions) > 1 {
		return nil, i18n.Errorf(
			"--withdraw: %s was passed with different contents. Name one version by its ID. The oldest comes first: %s",
			"--withdraw：%s 先后有过不同的内容。请用 ID 指定一个版本，从早到晚依次是：%s", name, strings.Join(versions, ", "))
	}
	return found, nil
}

func describeInputFile(g *ledger.Given) string { return g.Source + " (" + g.ID() + ")" }
