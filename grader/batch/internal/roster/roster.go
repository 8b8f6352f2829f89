package roster

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// This file defines the Roster, reads the ledger entries into a builder, and creates the students. A mention is one
// file's way of naming a student, and an occurrence is one appearance of submitted code in a command. Entries are
// identified by their index in the log. The "last input" is the files of the newest command that passed any.

// Options holds the settings of the course file that affect the roster.
type Options struct {
	Groups string                       // whether groups are "teams" or "sections"; "" infers it from the files
	Time   func(ledger.Stamp) time.Time // converts a stamp, which may lack a time zone, to an absolute time
	// Same lists pairs of names that refer to one student. Pairs with an unknown name are ignored.
	Same [][2]string
}

// A Roster is the students of a class, with their teams and attempts.
type Roster struct {
	Students []*Student    // sorted by ID, including removed students
	Books    []*Book       // the grade books, the newest first
	Last     *ledger.Input // the last input that is not withdrawn, or nil
	// Questions describes the ambiguous names and groups that the instructor must resolve. Until then, an ambiguous
	// name matches nobody, and the members of an ambiguous group don't share submissions.
	Questions []i18n.Text
	// DuplicateErr is not nil if the last input contains two submissions of one student whose order is unknown.
	DuplicateErr error
	// RevertsFile means that the newest command changed a file back to an earlier version. That command then has an
	// effect, even if its input is identical to an earlier command's.
	RevertsFile bool
	// Overruled lists the paths of outdated tables in the newest command. Each of them was passed before, and was then
	// overridden by a newer table.
	Overruled []string
	// Commits lists the submitted Git commits of each attempt in Last, the oldest first. They come from the tables in
	// Last. The key is ledger.Attempt.CodeKey.
	Commits map[string][]string

	people        registry
	firstMentions map[string]*mention // the oldest mention, by Person.Key
	byID          map[string]*Student // all Students, by the idKey of their ID
	aliases       map[string]*Student // the students joined by Options.Same, by the idKey of their former IDs
}

// A Student combines the data about one person from all input files.
type Student struct {
	ledger.Person                         // its ID is unique in the class
	Numbers         map[lms.System]string // the student's latest user number in each system
	Ref             ledger.Person         // identifies the student in a ledger entry, such as a removal
	Joined          []ledger.Person       // the Ref of each account that Options.Same joins
	Removed         bool
	Restored        bool     // the student was removed, and the last input enrolled them again
	InLast          bool     // the last input names the student, or contains an attempt for them
	LastSubmissions []string // the code hashes of the student's attempts in the last input

	Team       string      // the name of the current team, or ""
	Mates      []*Student  // the members of the current team, always including the student
	Attempts   []*Attempt  // the oldest first
	Extensions []Extension // in the order of the tables
	// Assumptions maps each assumption about the student to its subject, such as a file name, a group name or an
	// attempt's label.
	Assumptions map[Assumption]string

	sharesErasedName bool // an erased student had the same name, so the name alone is ambiguous
	draft            bool // the newest grade book shows the submission as a draft

	memberships []membership  // the history of the student's groups, in log order
	times       []timeReport  // the submission times from all tables, in log order
	commits     []timeReport  // one for each commit that a table names; its time may be unknown
	usedTimes   []time.Time   // the times that were matched to code or overridden by another file
	occurrences []*occurrence // the code submitted under the student's own name
}

// builder is the state of Build.
type builder struct {
	*Roster
	Options
	log         ledger.Log    // the result of Log.Effective
	lastInput   int           // the index of the latest entry with input files, among those read so far
	commands    []command     // parallel to log
	inputTables []*inputTable // in log order
	occurrences []*occurrence // in log order
	restored    []*mention    // the removed students whom the last input enrolled again

	fileCount      int                    // the number of tables and downloads so far, used to number them
	freshTables    map[string]*inputTable // by Table.Hash, the latest table that counted as new
	authors        map[string]*mention    // the submitters of code, by Person.Key
	knownCode      map[string]bool        // the readable code seen so far, by Attempt.CodeKey
	contentsByPath map[string][]string    // the latest content hashes, by pathKey (for code, also by submitter)
	origins        map[string]int         // the first entry that contains each download, by File.Contents
	teamNames      map[string]bool        // the result of findTeamNames
}

// A command summarizes the input of one ledger entry.
type command struct {
	newCode    bool      // the input contains readable code that is new for its submitter
	hasTeams   bool      // the input contains a table of groups that no newer table overrides
	origin     int       // the first entry with one of this input's downloads; at most this entry
	latestTime time.Time // the latest submission time in the input's tables, or zero
}

// Build derives the class from the log, after applying its withdrawals and corrections.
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
	}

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
	if o.Same != nil {
		b.joinAccounts()
	}
	for _, m := range b.restored {
		m.root().student.Restored = true
	}
	b.Questions = b.people.questions()

	b.applyTables()
	b.buildAttempts()

	b.markUnmatchedRows()
	b.markOtherAssignments()
	b.markSameNameRosters()
	b.markSharedNumbers()
	return b.Roster
}

func (b *builder) addMention(p ledger.Person) *mention {
	m := b.people.add(p, b.lastInput)
	key := p.Key()
	b.firstMentions[key] = cmp.Or(b.firstMentions[key], m)
	return m
}

// readInput registers the people, code and tables in an entry's input. It returns the mentions that make someone a
// member of the class. It reads attempts before tables, because a student's first mention provides their ID.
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
		a := &in.Attempts[i]
		o := &occurrence{Attempt: a, entry: b.lastInput, download: downloads[a.Source], canvasFileID: findCanvasFileID(a)}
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
		if !a.MemberCopy && b.teamNames[table.Fold(a.ID)] {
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
		// Two plain folders with merely similar names belong to different students.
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
			// The instructor went back to an earlier table, so it counts as new.
			input.rows = known.rows
			b.RevertsFile = true
		default:
			// The table is only repeated. Running an old command again must not undo the effect of later tables.
			input.rows = known.rows
			input.freshEntry = known.entry
			input.fresh = false
		}

		if input.fresh {
			b.freshTables[t.Hash()] = input
		}
		if !t.UploadOnly {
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

// pathKey returns a map key for the path of one of the entry's files. If the entry was merged in from other results
// folders, the key includes those folders, because each of them may have used the same path for a different file.
func pathKey(e *ledger.Entry, source string) string {
	return strings.Join(append([]string{source}, e.From...), "\x00")
}

// hasChanged reports whether the file was passed before, and had different contents the last time.
func (b *builder) hasChanged(pathID, contents string) bool {
	return b.contentsByPath[pathID] != nil && !slices.Contains(b.contentsByPath[pathID], contents)
}

// readTable returns a mention for each row of t. The map contains the current input's mentions, by path and
// Person.Key. readTable adds the new mentions to this map.
func (b *builder) readTable(t *ledger.Table, authors map[string]*mention) (rows []*mention) {
	b.fileCount++
	for _, row := range t.Rows {
		// Reuse the mention if the same file already contains an attempt or another row of this person.
		m := authors[t.Source+row.Key()]
		if m == nil {
			m = b.addMention(row.Person)
			authors[t.Source+row.Key()] = m
		}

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
				root.uniqueIDs[t.KeyColumn] = ids[0]
			}
		}
		rows = append(rows, m)
	}
	return rows
}

// enroll creates a Student with a unique ID for each tree of linked mentions.
func (b *builder) enroll() {
	type arrival struct {
		id    string
		entry int
	}
	var firsts []*mention // the first enrolling mention of each student
	b.Students = nil
	b.byID = make(map[string]*Student)

	// Create the students, and count how many of them first appear with the same ID in the same entry.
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

	// Copy names and numbers from the mentions. Later values overwrite earlier ones, so the order is downloads, then
	// roster files, then grade books.
	byRank := func(x, y *mention) int { return x.rank - y.rank }
	for _, m := range slices.SortedStableFunc(slices.Values(b.people.all), byRank) {
		if s := m.root().student; s != nil {
			s.addDetails(&m.Person)
		}
	}

	// Make the IDs unique. Students with the same name get their number or email address as a suffix. A student who
	// appeared in an earlier entry than the others keeps the plain name.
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

// keptIDs returns the IDs with a suffix, such as "Wei Li 812", that must not change although the other student of that
// name was erased. The key is the student's root mention.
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
	s.Name = cmp.Or(p.Name, s.Name)
	s.Email = cmp.Or(p.Email, s.Email)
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
