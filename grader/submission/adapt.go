package submission

// adaptedCode is a checked submission, plus the information needed to connect it to the kit. The kit is the grader's
// replacement for the lab's support packages, such as labrpc and tester.
type adaptedCode struct {
	*checker

	// raftPersister describes the type Persister in the student's package raft. MIT's course had the type there until
	// 2024. raftPersister is nil for later years, or if the student's package lacks the type.
	raftPersister *persisterInfo
	// Students may rename the fields of ApplyMsg. applyFields maps each standard name to the expression that reads the
	// student's field from a message m, as in "CommandIndex": "m.Index". It is nil if ApplyMsg is in raftapi.
	applyFields map[string]string
	// testerPersister is the student's Persister in package tester, or nil if the grader's Persister is used.
	testerPersister *testerPersister
	// additions contains the helpers that the student added to packages that the grader replaces, such as labrpc.
	additions []*file
	// hasCounters is set if the code uses package variables as counters, which the simulated nodes must share.
	hasCounters bool
	// wrapsGob is set if imports of encoding/gob were redirected to a wrapper around labgob.
	wrapsGob bool
}

// adapt finds the student's changes to Persister, ApplyMsg and the lab's support packages. It returns an error if a
// change is unsupported, or if a function that the lab requires is missing.
func adapt(c *checker) (*adaptedCode, error) {
	a := &adaptedCode{checker: c}
	if c.layout.year.Classic && c.layout.usesStudentRaft() {
		a.raftPersister = c.findRaftPersister()
		a.applyFields = c.mapApplyFields()
	}
	if c.layout.isEarly2025 {
		a.applyFields = c.mapApplyFields()
	}
	a.testerPersister = c.findTesterPersister()
	a.additions = c.findAdditions(a.testerPersister)
	a.wrapsGob = c.redirectGob()
	if err := c.err(); err != nil {
		return nil, err
	}

	// If the generated code calls CondInstallSnapshot, record the expected signature for error messages.
	if c.layout.year.Classic && c.layout.usesStudentRaft() && c.usesCondInstall(c.layout.year) {
		p := &c.layout.packages[0]
		p.functions = append(p.functions, function{"CondInstallSnapshot", "Raft",
			"func (rf *Raft) CondInstallSnapshot(lastIncludedTerm int, lastIncludedIndex int, snapshot []byte) bool"})
	}
	return a, a.checkRequiredFuncs()
}
