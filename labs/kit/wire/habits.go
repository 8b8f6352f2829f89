package wire

// Habits is a set of ways in which a test treats its servers like the tester of MIT's course. The grader chooses them
// by the course year.
type Habits uint16

// The members of Habits.
const (
	KeepsTypes      Habits = 1 << iota // labgob's registrations reach all nodes, and survive restarts
	SnapshotOfLast                     // a snapshot begins with the last applied command
	SnapshotOfAll                      // a snapshot begins with its index and the list of all applied commands
	AllowsLongLog                      // Raft may ignore Snapshot until its log nears the size limit
	SnapshotsEarly                     // snapshots are taken at the indexes 9, 19, ... instead of 10, 20, ...
	ReadsAfterMake                     // nobody reads the apply channel until Make returns
	Kills                              // the test calls Kill at each crash, and on each server at its end
	CourseWorkloads                    // commands have MIT's sizes, and are retried only where MIT retries them
)

// Has reports whether h contains any of the given habits.
func (h Habits) Has(some Habits) bool { return h&some != 0 }

// SnapshotValues returns the values with which a snapshot begins. commands[i] is the command at index i, so the first
// element is nil, and the last one is the last command that the snapshot covers.
func (h Habits) SnapshotValues(commands []interface{}) []interface{} {
	index := len(commands) - 1
	switch {
	case h.Has(SnapshotOfAll):
		return []interface{}{index, commands}
	case h.Has(SnapshotOfLast) && commands[index] != nil:
		return commands[index:]
	}
	return nil
}
