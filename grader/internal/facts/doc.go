// Package facts reads the messages of a student's servers. It is the only package that knows what an RPC or a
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
// [Vocabulary.Request] and [Vocabulary.Reply] read single messages. [Vocabulary.KindOf] classifies a method, even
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
// A [Vocabulary] belongs to a program, not to a run. In package grader, Program.vocabulary returns it, and code
// that reads a recorded run takes it as an argument. It is safe for concurrent use. A nil *Vocabulary is valid
// and relies on the usual names, which suits tests with written records. [Vocabulary.Gaps] lists what can't be
// read in a program, and which checks are therefore off.
package facts
