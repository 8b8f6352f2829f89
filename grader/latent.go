package grader

// A LatentMistake is an action that Raft or the lab's handout forbids, but that did no damage in the test as written.
// There are two cases:
//
//   - A server broke a rule of Raft, for example by granting a vote without saving it. The run failed only when the
//     grader repeated it and injected a fault, such as a crash, right after that action.
//   - A server violated a property in a way that the tester of MIT's course cannot see, and the run passed when it
//     was allowed to continue. For example, a deposed leader sent one more heartbeat, or a snapshot rolled the service
//     back to an older state.
//
// Such a mistake is unrelated to what the test is meant to check. For example, a server that saves twice for each
// snapshot can be crashed between the two saves in every test that takes a snapshot. So a latent mistake fails at most
// one test in each part.
type LatentMistake struct {
	Kind   string    `json:"kind"`   // the broken rule, such as "vote-unsaved", or the check, such as "rollback"
	Passed RunResult `json:"passed"` // the same run without the injected fault, or without that check
}

// waivedFailure returns a short copy of f for a test that keeps its points despite this failure. The copy omits
// f.Cause, because an instructor may hide source lines from students.
func waivedFailure(f *Failure) *Failure {
	return &Failure{
		Kind: f.Kind, Property: f.Property, Section: f.Section,
		Seed: f.Seed, Time: f.Time, Server: f.Server, Servers: f.Servers,
		Message: f.Message, Expected: f.Expected, Found: f.Found, Hints: f.Hints, Replay: f.Replay,
	}
}
