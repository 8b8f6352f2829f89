// Package schema interprets the messages and the saved state of a student's Raft. Students choose their own RPCs and
// field names, so the grader must find out which method requests votes, which field is the term, and so on. A [Schema]
// is that knowledge for one program. No other package knows what an RPC or a field means.
//
// # Reading a run
//
// Pass each record of the simulator to a [Calls], which pairs requests with their replies:
//
//	calls := schema.NewCalls(programSchema)
//	for at, record := range records {
//		if c := calls.Watch(record, at); c != nil && at == c.Answered && c.Granted() {
//			// Server c.To just voted for c.From, in term c.Request().Term.
//		}
//	}
//
// [Schema.Request] and [Schema.Reply] decode single messages, and [Schema.State] decodes saved state. [Schema.KindOf]
// classifies a method, even if the student's messages have no fields yet.
//
// # Known or unknown
//
// Any piece of information may be unknown, and the zero value always means unknown. A predicate such as [Number.Below]
// or [Call.Refused] returns true only if it is sure. So never report a bug because a predicate is false: !c.Accepted()
// doesn't imply c.Refused(). An unknown field thus switches off the checks that depend on it. [Schema.Limitations]
// lists these checks for the student.
//
// # One schema per program
//
// A Schema belongs to a program, not to a run. Package grader learns it before the program's first test, and code that
// reads a recorded run takes it as an argument. Tests use the schema to target their faults, so a run repeats exactly
// only with the same schema. Package grader must therefore repeat runs with Program.runTest, which passes the schema,
// and not with Lab.Run.
//
// A Schema is safe for concurrent use. A nil *Schema is valid and relies on the usual field names, which suits tests
// with handwritten records.
//
// # How a schema is learned
//
// [Learn] runs experiments: three servers go through a few elections and commits, in which GetState and Start reveal
// each term and index (experiment.go). Without looking at any name, Learn then determines:
//
//   - the purpose of each method, from the contents and the effects of its requests (learn.go);
//   - the fields for terms and indexes, from their values (values.go);
//   - the field of a reply that means yes, by replaying a server's events with one field changed (answers.go);
//   - whether the vote is saved as a plain number, and the log as a plain list (state.go).
//
// Experiments learn little from a buggy program that can't elect a leader, so the names that students usually choose
// explain the remaining methods and fields (names.go). Names alone would not be enough either: they can make a
// pre-vote look like a real vote. If an experiment contradicts one name, all names in that program are ignored.
//
// If neither the experiments nor the names explain a field, the field could change the meaning of its message. A vote
// request is then classified as [Poll], an AppendEntries as [Unknown], and a reply is marked as Qualified.
package schema
