package roster

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file builds the Roster from the ledger, which is the log of the instructor's commands and their input files.
// Ledger entries are identified by their index in the log. The file uses these terms:
//
//   - A table is a spreadsheet of students, such as a grade book.
//   - A download is an archive or a folder with submitted code.
//   - An attempt is one version of the code that a student submitted.
//   - An occurrence is one appearance of an attempt in a command's input.
//   - A mention is one file's reference to a student. A student's mentions form a tree, whose root is the oldest.
//   - The last input is the set of files that the instructor passed most recently.

// Options holds the instructor's course settings that affect the roster.
type Options struct {
	Groups string                       // whether groups are "teams" or "sections"; "" infers it from the files
	Time   func(ledger.Stamp) time.Time // converts a timestamp, which may lack a time zone, to an absolute time
	// Same lists pairs of names that refer to one student. Pairs with an unknown name are ignored.
	Same [][2]string
	// Unusable reports whether the submission with the given hash has no code that can be graded. It may be nil.
	Unusable func(submission string) bool
}

// A Roster lists the students of a class, with their teams and submissions.
type Roster struct {
	Students []*Student    // sorted by ID, including removed students
	Books    []*Book       // the grade books, the newest first
	Last     *ledger.Input // the most recent input files that were not withdrawn, or nil
	// HasFreeDays means that some table has a column of remaining free late days.
	HasFreeDays bool
	// Questions describes the ambiguous names and groups that the instructor must resolve. Until then, an ambiguous
	// name matches nobody, and the members of an ambiguous group don't share submissions.
	Questions []i18n.Text
	// DuplicateErr is set if the files in Last contain two submissions by one student, and it is unknown which is
	// newer.
	DuplicateErr error
	// RevertsFile is true if the instructor's latest command went back to an earlier version of an input file. Such a
	// command has an effect, although it may look like a mere repetition of an earlier command.
	RevertsFile bool
	// Overruled lists the paths of spreadsheets that the instructor's latest command passed again, although a newer
	// spreadsheet had already overridden them.
	Overruled []string
	// Commits lists the Git commits that the spreadsheets in Last name for each submission, the oldest first. The key
	// is ledger.Attempt.CodeKey.
	Commits map[string][]string

	people        registry
	firstMentions map[string]*mention // the first reference to each person in any input file, by Person.Key
	byID          map[string]*Student // all Students, by the idKey of their ID
	aliases       map[string]*Student // the students joined by Options.Same, by the idKey of their former IDs
}

// A Student combines the data about one person from all input files.
type Student struct {
	ledger.Person                         // its ID is unique in the class
	Numbers         map[lms.System]string // the student's latest user number in Canvas, Moodle and so on
	Ref             ledger.Person         // identifies the student in a ledger entry, such as a removal
	Joined          []ledger.Person       // the Ref of each account that Options.Same joins
	Removed         bool
	Left            bool     // missing from a course's newest export, but keeps a grade; set by the course, not by Build
	IsTest          bool     // the account with which staff try out an assignment in Canvas
	Restored        bool     // the student was removed, and the latest input files enrolled them again
	InLast          bool     // the latest input files name the student, or contain a submission for them
	LastSubmissions []string // the hashes of the student's submissions in the latest input files

	Team       string      // the name of the current team, or ""
	Mates      []*Student  // the members of the current team, always including the student
	Attempts   []*Attempt  // the oldest first
	Extensions []Extension // deadline extensions, in the order of the spreadsheets that grant them
	// InExportedGroups means that the LMS's own table of groups has a row for the student, even one without a group.
	InExportedGroups bool
	// CanvasMates lists the students whose newest upload to Canvas is the same as this student's, who is among them.
	// They are a group in Canvas, even if no table says so. Removed students come last.
	CanvasMates []*Student
	// FreeDays has the student's free late days according to each table that states them, by its path.
	FreeDays map[string]FreeDays
	// Active lists the attempts that may be the student's active submission in Gradescope, sorted by label. It
	// doesn't depend on Options.Unusable, so rosters that were built with and without that option can be compared.
	Active []*Attempt
	// Assumptions lists what the grader had to assume about the student. Each value names what the assumption is
	// about, such as a file, a group or a submission.
	Assumptions map[Assumption]string

	sharesErasedName bool   // the name alone is ambiguous: a student whose data was erased had it too
	draft            bool   // the newest grade book shows the submission as a draft
	submittedIn      string // the path of the newest worksheet from Moodle, if it has the status "Submitted" for the student

	lists       []string      // the pathKeys of the current roster files without times that name the student
	memberships []membership  // the groups that the student has been in, in ledger order
	times       []timeReport  // the submission times from all spreadsheets, in ledger order
	commits     []timeReport  // one for each Git commit that a spreadsheet names; its time may be unknown
	uploads     []timeReport  // one for each download whose metadata lists the student, without a time
	usedTimes   []time.Time   // submission times already assigned to a submission, or overridden by another file
	occurrences []*occurrence // each appearance of a submission that is named after this student, not after a team
}

// builder is the state of Build.
type builder struct {
	*Roster
	Options
	log         ledger.Log    // the ledger entries, with withdrawals and corrections applied
	lastInput   int           // the index of the latest entry with input files, among those read so far
	commands    []command     // commands[i] summarizes log[i]
	inputTables []*inputTable // all spreadsheets, in log order
	occurrences []*occurrence // every appearance of a submission in the input files, in log order
	restored    []*mention    // the removed students whom the latest input files enrolled again

	fileCount      int                    // the number of input files so far, used to number them
	freshTables    map[string]*inputTable // by Table.Hash, each spreadsheet's latest use that was no mere repeat
	authors        map[string]*mention    // the submitters of code, by Person.Key
	knownCode      map[string]bool        // the readable code seen so far, by Attempt.CodeKey
	contentsByPath map[string][]string    // the latest content hashes, by pathKey (for code, also by submitter)
	origins        map[string]int         // by File.Contents, the index of the first entry with this code download
	teamNames      map[string]bool        // the result of findTeamNames
	teamClones     map[string]bool        // the result of findTeamClones
	repositories   map[string]string      // the result of findRepositories

	rereadCode map[*ledger.Attempt]*ledger.Attempt // the result of findRereadCode
	memberRows map[*ledger.Row]bool                // the rows that expandTeamRows has added
}

// A command summarizes the input files that the instructor passed to one command.
type command struct {
	newCode    bool      // someone submitted readable code that they hadn't submitted before
	hasTeams   bool      // a spreadsheet lists groups, and no newer spreadsheet overrides it
	origin     int       // index of the first ledger entry with any of the same code downloads; may be this entry
	latestTime time.Time // the latest submission time in the spreadsheets, or zero
}

// Build computes the roster from the ledger. It ignores input files that the instructor later withdrew or replaced
// with a corrected version.
func Build(log ledger.Log, o Options) *Roster { return build(log.Effective(), o) }

// build is like Build, but takes the result of Log.Effective. It may modify the entries.
func build(log ledger.Log, o Options) *Roster {
	b := &builder{
		Roster:         &Roster{firstMentions: make(map[string]*mention)},
		Options:        o,
		log:            log,
		commands:       make([]command, len(log)),
		freshTables:    make(map[string]*inputTable),
		authors:        make(map[string]*mention),
		origins:        make(map[string]int),
		knownCode:      make(map[string]bool),
		contentsByPath: make(map[string][]string),
		teamNames:      findTeamNames(log),
		repositories:   findRepositories(log),
		rereadCode:     findRereadCode(log),
		memberRows:     make(map[*ledger.Row]bool),
	}
	b.expandTeamRows()
	b.teamClones = b.findTeamClones()

	for i, e := range log {
		if e.Input != nil {
			b.lastInput = i
			b.Last = e.Input
			b.RevertsFile = false
			named := b.readInput(e)
			b.restore(e, named)
			b.removeUnnamed(e, named)
		}
		b.setRemoved(e.Restored, false)
		b.setRemoved(e.Removed, true)
	}

	b.enroll()
	b.joinNumberedIDs()
	if o.Same != nil {
		b.joinAccounts()
	}
	for _, m := range b.restored {
		m.root().student.Restored = true
	}
	b.Questions = b.people.questions()

	b.applyTables()
	b.markTestStudents()
	b.recordLists()
	b.buildAttempts()
	b.setCanvasMates()

	b.markActiveAttempts()
	b.markUnmatchedRows()
	b.markOtherAssignments()
	b.markSameNameRosters()
	b.markSharedNumbers()
	b.markJoinedClasses()
	return b.Roster
}

func (b *builder) addMention(p ledger.Person) *mention {
	m := b.people.add(p, b.lastInput)
	key := p.Key()
	b.firstMentions[key] = cmp.Or(b.firstMentions[key], m)
	return m
}

// readInput registers the people, submissions and spreadsheets in the input files of e. It returns the people who
// are in the class now according to these files, even if they were removed. It reads submissions before spreadsheets,
// because a student's ID comes from the first file that mentions the student.
func (b *builder) readInput(e *ledger.Entry) (named []*mention) {
	var mentions []*mention
	in := e.Input
	downloads := make(map[string]string)  // File.Contents by source
	contents := make(map[string][]string) // this input's updates to b.contentsByPath

	b.commands[b.lastInput].origin = b.lastInput
	for _, file := range in.Files() {
		downloads[file.Source] = file.Contents
		if first, ok := b.origins[file.Contents]; ok {
			b.commands[b.lastInput].origin = min(b.commands[b.lastInput].origin, first)
		} else if file.Attempts != nil {
			b.origins[file.Contents] = b.lastInput
		}
	}

	fileNumbers := make(map[string]int)
	authors := make(map[string]*mention) // by source and person
	for i := range in.Attempts {
		a, formerHashes := b.completed(&in.Attempts[i])
		a = b.withTeamName(a)
		o := &occurrence{Attempt: a, entry: b.lastInput, download: downloads[a.Source], canvasFileID: findCanvasFileID(a)}
		o.misreadHashes = formerHashes
		b.occurrences = append(b.occurrences, o)
		if !a.Failed {
			codeKey := a.CodeKey()
			pathID := pathKey(e, a.Source) + "\x00" + a.ID + "\x00" + a.Number
			o.reverted = b.knownCode[codeKey] && b.hasChanged(pathID, a.Submission)
			b.commands[b.lastInput].newCode = b.commands[b.lastInput].newCode || !b.knownCode[codeKey]
			b.knownCode[codeKey] = true
			contents[pathID] = append(contents[pathID], a.Submission)
			b.RevertsFile = b.RevertsFile || o.reverted
		}

		// A submission that is named after a team must not create a student. buildAttempts finds the members later.
		if b.isNamedAfterTeam(a) {
			continue
		}

		key := a.Key()
		if b.authors[key] == nil {
			b.authors[key] = b.addMention(a.Person)
		}
		if fileNumbers[a.Source] == 0 {
			b.fileCount++
			fileNumbers[a.Source] = b.fileCount
		}
		o.authorMention = b.authors[key]
		authors[a.Source+key] = b.authors[key]

		o.authorMention.enrolls = true
		root := o.authorMention.root()
		root.files = append(root.files, fileNumbers[a.Source])
		// The submission is an ordinary folder, not a download from a system such as Canvas. Record its name, so that
		// two folders with similar names are never taken for the same student.
		if a.System == lms.Plain {
			root.uniqueIDs["folder"] = idKey(a.ID)
		}
		mentions = append(mentions, o.authorMention)
		named = append(named, o.authorMention)
	}

	for i := range in.Tables {
		t := &in.Tables[i]
		pathID := pathKey(e, t.Source)
		known := b.freshTables[t.Hash()]
		input := &inputTable{Table: t, entry: b.lastInput, freshEntry: b.lastInput, fresh: true}
		switch {
		case known == nil:
			input.rows = b.readTable(t, authors)
		case b.hasChanged(pathID, t.Hash()) && (t.Book != nil || b.commands[b.lastInput].newCode), b.isDisplaced(known):
			// The instructor went back to an earlier version of the spreadsheet, so treat that version as new.
			input.rows = known.rows
			b.RevertsFile = true
		default:
			// The same spreadsheet was just passed again. Running an old command again must not undo the effect of
			// newer spreadsheets.
			input.rows = known.rows
			input.freshEntry = known.entry
			input.fresh = false
		}

		if input.fresh {
			b.freshTables[t.Hash()] = input
		}
		if !t.UploadOnly && !t.CarriedOver {
			named = append(named, input.rows...)
		}
		b.inputTables = append(b.inputTables, input)
		mentions = append(mentions, input.rows...)
		contents[pathID] = append(contents[pathID], t.Hash())
	}

	maps.Copy(b.contentsByPath, contents)
	b.people.link(mentions)
	return named
}

// pathKey returns a map key for `source`, the path of an input file in e. If e was merged in from other results
// folders, the key includes those folders, because each of them may have used the same path for a different file.
func pathKey(e *ledger.Entry, source string) string {
	return strings.Join(append([]string{source}, e.From...), "\x00")
}

// hasChanged reports whether an earlier command had an input file at the same path, and the file's contents have
// changed since the last such command.
func (b *builder) hasChanged(pathID, contents string) bool {
	return b.contentsByPath[pathID] != nil && !slices.Contains(b.contentsByPath[pathID], contents)
}

// readTable returns a reference to a person (a "mention") for each row of the spreadsheet t. `authors` holds the
// mentions in the current command's files, by path and Person.Key. readTable adds the new mentions to it.
func (b *builder) readTable(t *ledger.Table, authors map[string]*mention) (rows []*mention) {
	b.fileCount++
	for i, row := range t.Rows {
		if b.memberRows[&t.Rows[i]] {
			rows = append(rows, b.memberMention(row.Person))
			continue
		}

		// The same file may already have named this person, in a submission or in another row.
		m := authors[t.Source+row.Key()]
		if m == nil {
			m = b.addMention(row.Person)
			authors[t.Source+row.Key()] = m
		}

		// If files disagree about a student's name, the highest rank wins: grade books have 2, other spreadsheets 1,
		// and submissions 0.
		m.rank = 1
		m.enrolls = m.enrolls || !t.UploadOnly
		if t.Book != nil {
			m.rank = 2
		}

		root := m.root()
		root.files = append(root.files, b.fileCount)
		if t.Book != nil && row.System == lms.Canvas {
			root.account = strings.Join(row.Names, "\x00")
		}
		if t.KeyColumn != "" && row.Name != "" {
			if ids := normalizeIDs(append(slices.Clip(row.Names), row.Email)); len(ids) > 0 {
				root.uniqueIDs[kindOfID(t)] = ids[0]
			}
		}
		rows = append(rows, m)
	}
	return rows
}

// kindOfID returns the key in mention.uniqueIDs for the identifiers in a roster file.
func kindOfID(t *ledger.Table) string {
	// The table of late days has an earlier batch's IDs, such as "leeann". If the instructor's roster has "s123" in a
	// column of the same name, the two may still be one student.
	if t.HasFreeDays {
		return "earlier " + t.KeyColumn
	}
	return t.KeyColumn
}

// enroll creates the Students, and gives each a unique ID. The references to one person in different files
// ("mentions") must already be linked to a common root.
func (b *builder) enroll() {
	type arrival struct {
		id    string
		entry int
	}
	var firsts []*mention // firsts[i] is the first mention that enrolls b.Students[i]
	b.Students = nil
	b.byID = make(map[string]*Student)
	for _, m := range b.people.all {
		m.student = nil
	}

	// Create the students. To detect name clashes, count the new students for each ID and ledger entry.
	arrivals := make(map[arrival]int)
	for _, m := range b.people.all {
		if root := m.root(); m.enrolls && root.student == nil {
			s := &Student{Ref: m.Person, Removed: root.removed, Numbers: make(map[lms.System]string)}
			s.Mates = []*Student{s}
			root.student = s
			b.Students = append(b.Students, s)
			firsts = append(firsts, m)
			arrivals[arrival{idKey(m.ID), m.entry}]++
		}
	}

	// Copy each student's name and user numbers from the input files. Grade books are copied last, so they override
	// roster files, which in turn override submissions.
	byRank := func(x, y *mention) int { return x.rank - y.rank }
	for _, m := range slices.SortedStableFunc(slices.Values(b.people.all), byRank) {
		if s := m.root().student; s != nil {
			s.addDetails(&m.Person)
		}
	}

	// Make the IDs unique. Students with the same name get their user number or email address as a suffix. If an
	// earlier command enrolled one of them before all the others, that student keeps the plain name.
	usedIDs := make(map[string]bool)
	kept := b.keptIDs()
	for i, m := range firsts {
		s := b.Students[i]
		s.ID = cmp.Or(SafeID(m.ID), "_")
		if id := kept[m.root()]; strings.HasPrefix(id, s.ID) {
			usedIDs[idKey(s.ID)] = true
			s.ID = id
			s.sharesErasedName = true
		} else if usedIDs[idKey(s.ID)] || arrivals[arrival{idKey(m.ID), m.entry}] > 1 {
			usedIDs[idKey(s.ID)] = true
			s.ID = SafeID(s.ID + " " + cmp.Or(m.Number, m.Email))
		}

		for n, id := 2, s.ID; b.byID[idKey(s.ID)] != nil; n++ {
			s.ID = id + " " + strconv.Itoa(n)
		}
		usedIDs[idKey(s.ID)] = true
		b.byID[idKey(s.ID)] = s
	}

	slices.SortFunc(b.Students, func(x, y *Student) int { return strings.Compare(x.ID, y.ID) })
}

// keptIDs returns the student IDs that must keep their suffix. For example, "Wei Li 812" doesn't become "Wei Li" when
// the data of the other Wei Li is erased. The key is the result of findRoot for the student.
func (b *builder) keptIDs() map[*mention]string {
	kept := make(map[*mention]string)
	for _, e := range b.log {
		for _, id := range slices.Sorted(maps.Keys(e.Namesakes)) {
			p := e.Namesakes[id]
			kept[b.findRoot(&p)] = id
		}
	}
	return kept
}

// idKey normalizes the case, spaces and Unicode form of a student ID. IDs become folder names, and some file systems
// ignore such differences.
func idKey(id string) string { return strings.ToLower(table.Clean(id)) }

// addDetails copies the name, email address and number of p to s, unless they are empty, and adds p's other
// identifiers.
func (s *Student) addDetails(p *ledger.Person) {
	s.Update(p.Identity)
	if p.Number != "" {
		s.System = p.System
		s.Number = p.Number
		s.Numbers[p.System] = p.Number
	}
	for _, name := range p.Names {
		if !slices.Contains(s.Names, name) {
			s.Names = append(s.Names, name)
		}
	}
}
