// Package roster derives a class from the facts of a results folder: who the students are (identity.go), what
// the tables say about them (tables.go), and who works in a team (teams.go). It joins code, times (times.go)
// and teams into attempts (attempts.go). removals.go decides who has left, and guesses.go marks
// the conclusions that the files don't prove.
//
// [Build] is a pure function. The package must not know results, points or deadlines.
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

// Options are the course's settings that matter here.
type Options struct {
	Groups string                       // "teams" or "sections"; "" lets the files decide
	Time   func(ledger.Stamp) time.Time // places a time without a zone
	// Same has pairs of names that mean one student. Pairs with an unknown name are ignored.
	Same [][2]string
}

// Roll is a class.
type Roll struct {
	Students []*Student    // by ID, including removed ones
	Books    []*Book       // the newest first
	Last     *ledger.Input // the last one in force, or nil
	// Questions are ambiguities that the instructor must resolve. Until then, nothing is shared or matched.
	Questions []i18n.Text
	// Twice is an error if the last input has two submissions of a student in no known order.
	Twice error
	// Revives means that the last input brings back a file that a later one had replaced.
	Revives bool
	// Overruled are the tables of the last input that were passed before, and that a later one overrules.
	Overruled []string
	// Commits has the commits that the tables of the last input name for its attempts, by Attempt.Work. The
	// oldest comes first.
	Commits map[string][]string

	people        registry
	firstMentions map[string]*mention // the oldest mention, by Person.Key
	byID          map[string]*Student // all Students, by the idKey of their ID
	aliases       map[string]*Student // by the IDs of joined accounts
}

// Student is one person, with everything that the files say about them.
type Student struct {
	ledger.Person                       // with an ID that is unique in the class
	Numbers       map[lms.System]string // the latest in each system
	Ref           ledger.Person         // names the student in a fact
	Joined        []ledger.Person       // the Ref of each account that Options.Same joins
	Removed       bool
	Restored      bool     // was removed until the last input
	InLast        bool     // the last input names the student, or has an attempt for them
	Passed        []string // the submissions for them in the last input

	Team       string      // the current one; "" without one
	Mates      []*Student  // the team including the student, or only the student
	Attempts   []*Attempt  // the oldest first
	Extensions []Extension // in the order of the tables
	// Guesses has the file, group or attempt that each guess about the student concerns.
	Guesses map[Guess]string

	sharesErasedName bool // so the name alone may mean someone else
	draft            bool // according to the newest grade book

	memberships []membership  // in the order of the facts
	times       []timeReport  // in the order of the facts
	commits     []timeReport  // one for each commit that a table names; its time may be unknown
	usedTimes   []time.Time   // those of times that belong to code, or that a class list overrules
	occurrences []*occurrence // that the student is the author of
}

// builder is the state of Build.
type builder struct {
	*Roll
	Options
	log         ledger.Log    // in force
	lastInput   int           // the last fact with an input that was read so far
	commands    []command     // by fact
	inputTables []*inputTable // in the order of the facts
	occurrences []*occurrence // in the order of the facts
	restored    []*mention    // by the last input

	fileCount      int                    // counts tables and downloads
	freshTables    map[string]*inputTable // the latest fresh one, by hash
	authors        map[string]*mention    // by Person.Key
	knownCode      map[string]bool        // the readable code so far, by Attempt.Work
	contentsByPath map[string][]string    // the latest contents, by path
	origins        map[string]int         // the first fact with each download, by its contents
	teamNames      map[string]bool        // see the function findTeamNames
}

// command is what matters about a fact as a whole.
type command struct {
	newCode    bool      // it has a readable attempt whose Work no earlier fact has
	hasTeams   bool      // it has a table of groups that no later one overrules
	origin     int       // the first fact with one of its downloads; its own index if it repeats none
	latestTime time.Time // of the submissions in its tables
}

// Build derives the class from the facts that are in force.
func Build(log ledger.Log, o Options) *Roll { return build(log.InForce(), o) }

// build is Build for a result of InForce, which it changes.
func build(log ledger.Log, o Options) *Roll {
	b := &builder{
		Roll: &Roll{firstMentions: make(map[string]*mention)}, Options: o, log: log, commands: make([]command, len(log)),
		freshTables: make(map[string]*inputTable), authors: make(map[string]*mention), origins: make(map[string]int),
		knownCode: make(map[string]bool), contentsByPath: make(map[string][]string), teamNames: findTeamNames(log),
	}
	for i, f := range log {
		if f.Input != nil {
			b.lastInput = i
			b.Last = f.Input
			b.Revives = false
			named := b.readInput(f)
			b.restore(f, named)
			b.removeUnnamed(f, named)
		}
		b.setRemoved(f.Restored, false)
		b.setRemoved(f.Removed, true)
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
	return b.Roll
}

func (b *builder) addMention(p ledger.Person) *mention {
	m := b.people.add(p, b.lastInput)
	key := p.Key()
	b.firstMentions[key] = cmp.Or(b.firstMentions[key], m)
	return m
}

// readInput registers the people in an input, and returns those whom it enrolls. Attempts come first, because the
// first mention provides the ID.
func (b *builder) readInput(f *ledger.Entry) (named []*mention) {
	var mentions []*mention
	in := f.Input
	downloads := make(map[string]string)
	contents := make(map[string][]string)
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
		if work, pathID := a.Work(), pathKey(f, a.Source)+"\x00"+a.ID+"\x00"+a.Number; !a.Failed {
			o.reverted = b.knownCode[work] && b.hasChanged(pathID, a.Submission)
			b.commands[b.lastInput].newCode = b.commands[b.lastInput].newCode || !b.knownCode[work]
			b.knownCode[work], contents[pathID], b.Revives = true, append(contents[pathID], a.Submission), b.Revives || o.reverted
		}
		// A team is not a student. buildAttempts finds its members.
		if !a.Own && b.teamNames[table.Fold(a.ID)] {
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
		// Similar names alone must not make one student of two folders.
		if a.System == lms.Plain {
			root.uniqueIDs["folder"] = idKey(a.ID)
		}
		mentions = append(mentions, o.authorMention)
		named = append(named, o.authorMention)
	}
	for i := range in.Tables {
		t := &in.Tables[i]
		pathID := pathKey(f, t.Source)
		known := b.freshTables[t.Hash()]
		s := &inputTable{Table: t, entry: b.lastInput, freshEntry: b.lastInput, fresh: true}
		switch {
		case known == nil:
			s.rows = b.readTable(t, authors)
		case b.hasChanged(pathID, t.Hash()) && (t.Book != nil || b.commands[b.lastInput].newCode), b.isDisplaced(known):
			// The instructor has gone back to an earlier table, so it counts as new.
			s.rows = known.rows
			b.Revives = true
		default:
			// Repeating an old command must not undo what later tables have said.
			s.rows = known.rows
			s.freshEntry = known.entry
			s.fresh = false
		}
		if s.fresh {
			b.freshTables[t.Hash()] = s
		}
		if !t.UploadOnly {
			named = append(named, s.rows...)
		}
		b.inputTables, mentions, contents[pathID] = append(b.inputTables, s), append(mentions, s.rows...), append(contents[pathID], t.Hash())
	}
	maps.Copy(b.contentsByPath, contents)
	b.people.link(mentions)
	return named
}

// pathKey returns a path together with its folder, because merged folders may have used the same paths.
func pathKey(f *ledger.Entry, source string) string {
	return strings.Join(append([]string{source}, f.From...), "\x00")
}

// hasChanged reports whether a file had other contents when it was last passed.
func (b *builder) hasChanged(pathID, contents string) bool {
	return b.contentsByPath[pathID] != nil && !slices.Contains(b.contentsByPath[pathID], contents)
}

func (b *builder) readTable(t *ledger.Table, authors map[string]*mention) (rows []*mention) {
	b.fileCount++
	for _, row := range t.Rows {
		m := authors[t.Source+row.Key()] // the same file also has their attempt, or another row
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

// enroll makes a student of each tree of mentions.
func (b *builder) enroll() {
	type arrival struct {
		id   string
		fact int
	}
	var firsts []*mention
	b.Students = nil
	b.byID = make(map[string]*Student)
	arrivals := make(map[arrival]int)
	for _, m := range b.people.all {
		if root := m.root(); m.enrolls && root.student == nil {
			s := &Student{Ref: m.Person, Removed: root.removed, Numbers: make(map[lms.System]string)}
			s.Mates, root.student = []*Student{s}, s
			b.Students = append(b.Students, s)
			firsts = append(firsts, m)
			arrivals[arrival{idKey(m.ID), m.entry}]++
		}
	}
	for _, m := range slices.SortedStableFunc(slices.Values(b.people.all), func(x, y *mention) int { return x.rank - y.rank }) {
		if s := m.root().student; s != nil {
			s.addDetails(&m.Person)
		}
	}
	// Namesakes get their number as a suffix, except for one who was there before the others.
	usedIDs := make(map[string]bool)
	kept := b.keptIDs()
	for i, m := range firsts {
		s := b.Students[i]
		s.ID = cmp.Or(SafeID(m.ID), "_")
		if id := kept[m.root()]; strings.HasPrefix(id, s.ID) {
			usedIDs[idKey(s.ID)], s.ID, s.sharesErasedName = true, id, true
		} else if usedIDs[idKey(s.ID)] || arrivals[arrival{idKey(m.ID), m.entry}] > 1 {
			usedIDs[idKey(s.ID)] = true
			s.ID = SafeID(s.ID + " " + cmp.Or(m.Number, m.Email))
		}
		for n, id := 2, s.ID; b.byID[idKey(s.ID)] != nil; n++ {
			s.ID = id + " " + strconv.Itoa(n)
		}
		usedIDs[idKey(s.ID)], b.byID[idKey(s.ID)] = true, s
	}
	slices.SortFunc(b.Students, func(x, y *Student) int { return strings.Compare(x.ID, y.ID) })
}

// keptIDs returns the IDs in Fact.Namesakes.
func (b *builder) keptIDs() map[*mention]string {
	kept := make(map[*mention]string)
	for _, f := range b.log {
		for _, id := range slices.Sorted(maps.Keys(f.Namesakes)) {
			p := f.Namesakes[id]
			kept[b.findRoot(&p)] = id
		}
	}
	return kept
}

// idKey is equal for IDs that name the same folder on some file system.
func idKey(id string) string { return strings.ToLower(table.Clean(id)) }

func (s *Student) addDetails(p *ledger.Person) {
	s.Name, s.Email = cmp.Or(p.Name, s.Name), cmp.Or(p.Email, s.Email)
	if p.Number != "" {
		s.System, s.Number, s.Numbers[p.System] = p.System, p.Number, p.Number
	}
	for _, name := range p.Names {
		if !slices.Contains(s.Names, name) {
			s.Names = append(s.Names, name)
		}
	}
}
