package roles

import (
	"regexp"
	"strings"
)

// Names describes the names that students usually give to one of Raft's variables, such as commitIndex.
type Names struct {
	// A variable whose name matches `sure` is recognized without any other evidence.
	sure *regexp.Regexp
	// `likely` lists looser patterns, best first. The function Infer uses them to choose candidates.
	likely []string
}

func newNames(sure string, likely ...string) Names {
	return Names{regexp.MustCompile(`(?i)(^|\.)(` + sure + `)$`), likely}
}

// Match reports whether a field path, such as "state.votedFor", clearly names the variable that n describes.
func (n Names) Match(path string) bool { return n.sure.MatchString(path) }

// Patterns for the variable that holds the index at which a compacted log begins, such as lastIncludedIndex.
const (
	baseIndex = `(base|includ|snap|offset|first|start|zero|compact|trim).*(index|idx)$`
	baseName  = `base$|offset$|index0|^x$|first$|start$|included?$`
)

// While the website runs a learner's code, it displays the log, the vote and so on. These are the usual names of those
// variables.
var (
	LogNames        = newNames(`logs?|(log_?)?entries`, `(log|entries).*term`)
	EntryTermNames  = newNames(`\w*term\w*`, `log.*\[\].*term`, `\[\].*term`)
	EntryIndexNames = newNames(`index|idx|logindex`)
	VoteNames       = newNames(`voted?(_?for)?(_?id)?`, `voted?_?(for|to)`, `(^|\.)voted?$`)
	CommitNames     = newNames(`(last)?commit(t?ed)?(_?(index|idx))?`, `(^|\.)commit(t?ed)?_?(index|idx)?$`, `commit`)
	BaseNames       = newNames(`(last_?included?|(last)?_?snap(shot)?(last)?|base)_?(index|idx)`, baseIndex, baseName)
	TimerNames      = newNames(`(election)?_?deadline|next_?election\w*|election_?(due|timeout)`)
	// CandidateNames matches a variable together with the value that marks a candidate, such as `state = Candidate`.
	CandidateNames = Names{sure: regexp.MustCompile(`(?i)= "?(state|role|status)?_?candidate_?(state|role)?"?$`)}
	// OtherNames matches integer variables that are clearly not votedFor, commitIndex or the index at which the log
	// begins.
	OtherNames = newNames(`me|id|dead|killed|\w*term|\w*applied\w*|role|state|status|leader\w*|\w*votes\w*|\w*count`)
)

var (
	termNames         = newNames(`(cur\w*)?term`, `(^|cur.*)term$`, `term|epoch`)
	roleNames         = Names{likely: []string{`role|state$|status$|isleader`, `ident|mode|type|stat`}}
	matchNames        = Names{likely: []string{`match`}}
	nextNames         = Names{likely: []string{`next`}}
	appliedNames      = Names{likely: []string{`last_?appl`, `applied|handed|delivered`}}
	snapshotNames     = Names{likely: []string{`snap(shot)?_?(data|bytes)?$`, `snap.*\.data$`}}
	snapshotTermNames = Names{likely: []string{`(includ|snap|base).*term$`}}
)

// IsTerm reports whether a field, such as ".currentTerm", has the usual name of a server's term.
func IsTerm(field string) bool { return strings.HasPrefix(field, ".") && termNames.Match(field) }
