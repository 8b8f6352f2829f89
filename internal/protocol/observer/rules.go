package observer

import "slices"

// A Rule names a kind of action that Raft forbids.
type Rule string

// The kinds of forbidden action.
const (
	EntryDropped  Rule = "entry-dropped"    // a save removes an entry that is committed, or is in the leader's log
	LogGap        Rule = "log-gap"          // a save has a gap between the snapshot and the log
	EntryUnsaved  Rule = "entry-unsaved"    // a reply confirms an entry that isn't on disk
	AppliedEarly  Rule = "applied-early"    // an entry is applied before a majority has saved it
	VoteUnsaved   Rule = "vote-unsaved"     // a reply grants a vote that isn't on disk
	VoteForgotten Rule = "vote-forgotten"   // a save clears the vote without changing the term
	SecondVote    Rule = "second-vote"      // a server votes for two candidates in one term
	VoteForOldLog Rule = "vote-for-old-log" // a server votes for a candidate whose log is less up-to-date

	OldRequest  Rule = "old-request"  // a server accepts a request of an earlier term
	TermHidden  Rule = "term-hidden"  // the reply to a request of an earlier term lacks the current term
	TermIgnored Rule = "term-ignored" // a server doesn't adopt the higher term of a request or a reply
	TermUnsaved Rule = "term-unsaved" // a server follows a leader in a term that isn't on disk

	OwnVoteUnsaved Rule = "own-vote-unsaved" // a server leads with a vote for itself that isn't on disk
	VoteRefused    Rule = "vote-refused"     // a server with a free vote refuses an up-to-date candidate

	NoMatch       Rule = "no-match"       // a follower accepts AppendEntries without having the previous entry
	LeaderRefused Rule = "leader-refused" // a follower refuses entries that continue its log
	TailKept      Rule = "tail-kept"      // a save replaces an entry, but keeps the next one
	WrongEntry    Rule = "wrong-entry"    // a saved entry has the wrong index or term
	WrongRequest  Rule = "wrong-request"  // a request misstates the sender's log
	WrongCommit   Rule = "wrong-commit"   // leaderCommit covers an entry that no majority has saved

	WrongSnapshot   Rule = "wrong-snapshot"   // the data in InstallSnapshot belongs to another index
	ConflictKept    Rule = "conflict-kept"    // a save keeps a log that conflicts with the new snapshot
	SnapshotUnsaved Rule = "snapshot-unsaved" // a follower keeps working from a snapshot that isn't on disk
)

// A Subject is the part of a server's work that a rule is about. It determines which code a report quotes.
type Subject int

// The subjects of rules. The first three refer to Evidence.Call.
const (
	Request      Subject = iota // building a request
	Answer                      // accepting or refusing a request
	TermHandling                // comparing the term of a request or a reply
	SavedTerm
	SavedVote
	SavedLog
	SavedSnapshot
	Commit
)

// A Row holds the properties of a rule.
type Row struct {
	Rule    Rule
	Subject Subject
	// PartOf names the wider rule of package diagnosis whose title and hint apply, if that has another name.
	PartOf string
	// HasTarget is set if a well-timed fault, such as a crash, can turn the step into a violation.
	HasTarget bool
	// DamagesLog is set if even correct code may handle a log wrongly after the step.
	DamagesLog bool
	// OnlyDelays is set if the step only costs time. WrongSteps omits it for a failed run, where it would distract.
	OnlyDelays bool
}

// Rules is the table of all rules. The Observer, targeted fault injection and package diagnosis all read it. Faults are
// tried in the order of the rows, so that order can decide a verdict.
var Rules = []Row{
	{Rule: EntryDropped, Subject: SavedLog, HasTarget: true, DamagesLog: true},
	{Rule: LogGap, Subject: SavedSnapshot, HasTarget: true, DamagesLog: true},
	{Rule: EntryUnsaved, Subject: SavedLog, HasTarget: true, DamagesLog: true},
	{Rule: AppliedEarly, Subject: Commit, HasTarget: true, DamagesLog: true},
	{Rule: VoteUnsaved, Subject: SavedVote, HasTarget: true},
	{Rule: VoteForgotten, Subject: SavedVote, HasTarget: true},
	{Rule: SecondVote, Subject: SavedVote, HasTarget: true},
	{Rule: VoteForOldLog, Subject: Answer, HasTarget: true, DamagesLog: true},
	{Rule: OldRequest, Subject: TermHandling, HasTarget: true, DamagesLog: true},
	{Rule: NoMatch, Subject: Answer, HasTarget: true, DamagesLog: true},
	{Rule: TailKept, Subject: SavedLog, HasTarget: true, DamagesLog: true},
	{Rule: WrongEntry, Subject: SavedLog, HasTarget: true, DamagesLog: true},
	{Rule: WrongRequest, Subject: Request, HasTarget: true, DamagesLog: true},
	{Rule: WrongCommit, Subject: Request, HasTarget: true, DamagesLog: true, PartOf: "leader-commit"},
	{Rule: WrongSnapshot, Subject: Request, DamagesLog: true},
	{Rule: ConflictKept, Subject: SavedLog, DamagesLog: true, PartOf: "wrong-entry"},
	{Rule: TermUnsaved, Subject: SavedTerm},
	{Rule: OwnVoteUnsaved, Subject: SavedVote, PartOf: "vote-unsaved"},
	{Rule: TermHidden, Subject: TermHandling, OnlyDelays: true, PartOf: "term-ignored"},
	{Rule: TermIgnored, Subject: TermHandling, OnlyDelays: true},
	{Rule: VoteRefused, Subject: Answer, OnlyDelays: true},
	{Rule: LeaderRefused, Subject: Answer, OnlyDelays: true},
	{Rule: SnapshotUnsaved, Subject: SavedSnapshot, OnlyDelays: true, PartOf: "entry-unsaved"},
	{Rule: TimerKept, Subject: Answer, OnlyDelays: true},
}

// Row returns the rule's row in Rules, or the zero Row for any other name.
func (rule Rule) Row() Row {
	if i := slices.IndexFunc(Rules, func(row Row) bool { return row.Rule == rule }); i >= 0 {
		return Rules[i]
	}
	return Row{}
}

// TargetRules returns the rules with HasTarget.
func TargetRules() (rules []Rule) {
	for _, row := range Rules {
		if row.HasTarget {
			rules = append(rules, row.Rule)
		}
	}
	return rules
}
