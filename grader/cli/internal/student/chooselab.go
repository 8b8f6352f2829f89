package student

// This file decides which lab a command line refers to. A checkout of the MIT course contains several labs, and their
// numbers change from year to year. For example, "grade 3A" means the key/value service in 2021, but Raft's elections
// in 2024. A submission.Edition describes one course year.

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// A labChoice is the result of chooseLab.
type labChoice struct {
	lab  *grader.Lab
	name string // the value of --lab in the commands that a report suggests; "" to omit the flag
	// args contains the positional arguments without the lab's name. If the lab's code was found in a parent folder,
	// args names that parent instead of the folder that the student typed.
	args []string
	// byFolder is set if the command line named no lab, part or test. The student may then expect that all labs in the
	// folder are graded.
	byFolder bool
	bundled  bool      // the lab was found in the student's folder; see bundledlab.go
	note     i18n.Text // explains a choice that may surprise the student; usually empty
	checkout *checkout
	// ignoredLab is the path of the checkout's bundled lab if a built-in lab was chosen instead, and otherwise "".
	ignoredLab string
}

// chooseLab chooses the lab for a command that takes a student's folder. Its last two parameters are the values of
// --run and --edition. It considers, in this order:
//
//  1. The flag --lab, or a lab's name among the arguments, such as kvraft.
//  2. A lab that is bundled with the code in the current folder.
//  3. The requested parts and tests. Names such as 3A are interpreted for the checkout's course year.
//  4. The folder, which also breaks a tie if several labs contain the requested tests.
//  5. The last lab that the student has begun, if the folder has several.
//
// If the choice is ambiguous, the error lists the checkout's labs.
func (c *Commands) chooseLab(args []string, run, edition string) (*labChoice, error) {
	var dirs, words []string
	for i, arg := range args {
		if isDir(arg) && !c.namesPart(args, i, edition) {
			dirs = append(dirs, arg)
		} else {
			words = append(words, arg)
		}
	}

	co, err := openCheckout(cmp.Or(cmp.Or(dirs...), "."), edition, c.archive)
	if err != nil {
		return nil, session.NoVerdict(err)
	}
	co.langFlag = c.LangFlag()
	if choice, err := c.chooseBundledLab(co, dirs, words); choice != nil || err != nil {
		return choice, err
	}

	if co.asksForOldServer(c.Lab, words, run) {
		return nil, co.errWithLabs(noOldServer())
	}

	byFolder := c.Lab == "" && selectsNothing(words, run)
	choice := &labChoice{name: c.Lab, args: args, byFolder: byFolder, checkout: co}

	var chosen *courselabs.CheckoutLab
	if c.Lab == "" {
		chosen, words, err = co.labFor(words, run)
		if err != nil {
			return nil, err
		}
		// A report suggests commands with a test's name and without, and both kinds must select this lab.
		if chosen != co.folderLab() || chosen != co.defaultLab() {
			choice.name = chosen.Name
		}
		if why := co.outdatedPart(append(slices.Clone(words), run)); !why.IsZero() && chosen == co.Raft() {
			choice.note = why
		}
	} else if i := slices.IndexFunc(co.Labs, func(l *courselabs.CheckoutLab) bool { return l.Name == c.Lab }); i >= 0 {
		chosen = co.Labs[i]
	} else {
		choice.lab, err = c.OpenLab(c.Lab) // not a built-in lab
		return choice, err
	}

	if dir, _ := chosen.Find(); dir != "" && dir != co.dir && len(dirs) <= 1 {
		dirs = []string{folderArg(chosen.Open(), dir)}
		if chosen != co.Raft() {
			choice.name = chosen.Name // that folder may have another default
		}
		choice.note = i18n.Sprintf("Using the lab %s in the folder %s", "使用文件夹 %[2]s 中的实验 %[1]s",
			chosen.Name, shell.Quote(c.archive.userPath(dir)))
	}
	if len(dirs) == 1 && folderOfPart(dirs, 0) != "" {
		// The word was no part of the current folder's lab, so it must not turn into a part of the chosen one.
		dirs[0] = folderArg(chosen.Open(), dirs[0])
	}
	choice.ignoredLab = co.findBundledLab()
	if choice.ignoredLab != "" {
		choice.name = chosen.Name // without --lab, a suggested command might run the bundled lab
	}
	choice.lab = chosen.Open()
	choice.args = slices.Concat(words, dirs)
	return choice, nil
}

// namesPart reports whether args[i], although it is the name of a folder, stands for a part. The part must belong to
// the lab that the command would test without that word.
func (c *Commands) namesPart(args []string, i int, edition string) bool {
	dir := folderOfPart(args, i)
	if dir == "" || filepath.Base(args[i]) != args[i] {
		return false
	}

	// chooseLab meets the same errors, and reports them.
	co, err := openCheckout(dir, edition, c.archive)
	if err != nil {
		return false
	}
	if name := cmp.Or(c.Lab, co.findBundledLab()); name != "" {
		lab, err := c.OpenLab(name)
		return err == nil && partNamed(lab, args[i]) != nil
	}
	l := co.folderLab()
	return l != nil && partNamed(l.Open(), args[i]) != nil
}

// announce prints the notes that precede the work on a folder, such as the reason for a surprising choice of lab.
func (c *Commands) announce(choice *labChoice) {
	c.NoteSlowBuild()
	if !c.JSON && !choice.note.IsZero() {
		c.NoteOnce(choice.note)
	}
	if choice.ignoredLab != "" {
		c.NoteOnce(ignoredLabNote(choice.lab.Name, choice.ignoredLab))
	}
}

// folderAndLab returns the folder and the lab for a command that selects no tests, such as grade vet.
func (c *Commands) folderAndLab(args []string, edition string) (dir string, choice *labChoice, err error) {
	args, err = c.unpackArgs(args)
	if err != nil {
		return "", nil, err
	}
	choice, err = c.chooseLab(args, "", edition)
	if err != nil {
		return "", nil, err
	}
	c.announce(choice)
	dir = append(choice.args, ".")[0]
	c.openCode(dir)
	c.TestedLab = choice.lab.Name
	return dir, choice, nil
}

// labFor chooses the lab from the command line. The parameter `words` contains the arguments other than folders, and
// `run` is the value of --run. The returned slice contains the words other than the lab's name.
func (co *checkout) labFor(words []string, run string) (*courselabs.CheckoutLab, []string, error) {
	if selectsNothing(words, run) && co.folderLab() != nil {
		return co.defaultLab(), words, nil
	}

	var selectors []selector
	for i, word := range words {
		if l := co.labNamed(word); l != nil {
			return l, slices.Concat(words[:i], words[i+1:]), nil
		}
		if isMapReduce(word) {
			return nil, nil, co.errWithLabs(noMapReduce())
		}
		selectors = append(selectors, selector{text: word})
	}
	if run != "" {
		selectors = append(selectors, selector{text: run, isRun: true})
	}

	// If the checkout has other labs than Raft, a student who asks for 2A may mean this year's lab 2.
	why := co.outdatedPart(append(slices.Clone(words), run))
	if !why.IsZero() && slices.ContainsFunc(co.Labs[1:], co.Has) {
		return nil, nil, co.errWithLabs(why)
	}

	l, err := co.labWith(selectors)
	return l, words, err
}

// selectsNothing reports whether a command line names no lab, part or test. "grade test" means the same as "grade".
func selectsNothing(words []string, run string) bool {
	return run == "" && (len(words) == 0 || slices.Equal(words, []string{"test"}))
}

// outdatedPart looks for one of the names 2A to 2D in a checkout of 2025 or later, where lab 2 is the key/value server
// and has no parts. It returns an explanation, or the zero Text if words contains no such name.
func (co *checkout) outdatedPart(words []string) i18n.Text {
	i := slices.IndexFunc(words, func(w string) bool {
		return strings.HasPrefix(w, "2") && partNamed(co.Raft().Open(), w) != nil
	})
	if i < 0 {
		return i18n.Text{}
	}

	year := co.Year()
	newestFirst := submission.Editions()
	if year == nil || slices.Index(newestFirst, year.Name) >= slices.Index(newestFirst, "6.5840-2024") {
		return i18n.Text{}
	}
	old := strings.ToUpper(words[i])
	return i18n.Sprintf(
		"%s has no part %s. Its lab 2 is the key/value server, and Raft's former part %[2]s is now %s",
		"%s 没有 %s 部分。这一年的实验 2 是键值服务器，Raft 原来的 %[2]s 部分现在是 %s",
		year.Name, old, year.Number+old[1:])
}

// labNamed returns the lab that has the given name, package name or folder name, or nil. It prefers labs whose code is
// in the checkout. For example, "lock" means the lab kvlock in a checkout of the MIT course.
func (co *checkout) labNamed(word string) *courselabs.CheckoutLab {
	// If the folder's own lab has a part with this name, the word means that part and not a lab.
	if l := co.folderLab(); l != nil && partNamed(l.Open(), word) != nil {
		return nil
	}

	name := packageNamed(word)
	var missing *courselabs.CheckoutLab
	for _, l := range co.Labs {
		if (l.Name == name || l.Code.Packages[0] == name) && co.Has(l) {
			return l
		}
		if l.Name == name {
			missing = l
		}
	}
	return missing
}

// labWith returns the lab in which every selector matches a test. It prefers the folder's own lab.
func (co *checkout) labWith(selectors []selector) (*courselabs.CheckoutLab, error) {
	var all []courselabs.Selector
	for _, s := range selectors {
		all = append(all, courselabs.Selector{Text: s.text, Spec: s.spec})
	}

	l, doubt := co.Choose(co.folderLab(), all)
	switch {
	case l != nil:
		return l, nil
	case doubt != nil:
		return nil, co.errWithLabs(doubt.Reason.Add(doubt.Remedy))
	case isMapReduce(folderName(co.dir)):
		return nil, co.errWithLabs(noMapReduce())
	}
	return nil, co.errWithLabs(i18n.Sprintf(
		"the folder %s belongs to no lab", "文件夹 %s 不属于任何实验", session.Printable(folderName(co.dir))))
}

// A selector is a request for tests: an argument that names a part or a test, or the value of --run.
type selector struct {
	text  string
	isRun bool // text is the value of --run
}

// spec converts the selector to a grader.Spec for lab.
func (s selector) spec(lab *grader.Lab) (grader.Spec, error) {
	run := s.text
	if !s.isRun {
		run, _ = takeTests(lab, []string{s.text})
	}
	if run == "" {
		return grader.Spec{Parts: []string{s.text}}, nil
	}
	match, err := compileRunPattern(lab, run)
	return grader.Spec{Match: match}, err
}
