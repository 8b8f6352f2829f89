// Package schema reads the messages of a student's servers. It is the only package that knows what an RPC or a
// field means.
//
// # Reading a run
//
// Pass each record to a [Calls], which pairs requests with their replies:
//
//	calls := facts.NewCalls(vocabulary)
//	for at, record := range records {
//		if c := calls.Watch(record, at); c != nil && at == c.Answered && c.Granted() {
//			// server c.To has just voted for c.From, in the term c.Request().Term
//		}
//	}
//
// [Schema.Request] and [Schema.Reply] read single messages. [Schema.KindOf] classifies a method, even
// if its messages are still empty.
//
// # Established or unknown
//
// Each fact is either established or unknown, and each zero value is unknown. A predicate such as [Number.Below]
// or [Call.Refused] reports true only if the fact is established. So never accuse a server because a predicate
// is false: !c.Accepted() doesn't mean c.Refused().
//
// # The vocabulary
//
// A [Schema] belongs to a program, not to a run. In package grader, Program.vocabulary returns it, and code
// that reads a recorded run takes it as an argument. Tests aim their faults with it, so code that repeats a run
// must call Program.runTest, not Lab.Run. A Vocabulary is safe for concurrent use. A nil *Vocabulary is valid and
// relies on the usual names, which suits tests with written records. [Schema.Gaps] lists what can't be read in
// a program, and which checks are therefore off.
//
// # How meanings are established
//
// [Learn] runs three servers through a few elections and commits, in which GetState and Start tell it each term
// and index (experiment.go). Then it establishes, without looking at a name:
//
//   - the kind of a method, from what its requests carry and cause (learn.go);
//   - terms and indexes, from their values (values.go);
//   - the answer in a reply, by repeating a server's life with one field changed (trials.go);
//   - whether the vote is saved as a plain number (state.go).
//
// The usual names (names.go) fill the gaps, which are common in a program with a bug. They suffice only while
// nothing casts doubt on them. If an experiment contradicts one name, no name counts in that program. A field
// that neither source explains turns a Vote into a Poll, makes an Append Unknown, and makes a reply Qualified.
package schema
