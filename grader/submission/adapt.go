package submission

// adaptedCode is checked code with everything that is needed to run it on the kit.
type adaptedCode struct {
	*checker
	// Until 2024, package raft declares its own Persister and ApplyMsg.
	raftPersister *persisterInfo    // nil: the generated file declares the Persister
	applyFields   map[string]string // see mapApplyFields
	// testerPersister is the student's Persister in package tester, or nil if the kit's is used.
	testerPersister *testerPersister
	// additions are the student's additions to packages that the kit replaces.
	additions []*file
	// hasCounters is set if the code has package variables that nodes share.
	hasCounters bool
}

// adapt finds out what the kit has to call, keep and replace. It reports missing
// functions that the lab asks for.
func adapt(c *checker) (*adaptedCode, error) {
	a := &adaptedCode{checker: c}
	if c.layout.year.classic && c.layout.usesStudentRaft() {
		a.raftPersister, a.applyFields = c.findRaftPersister(), c.mapApplyFields()
	}
	a.testerPersister = c.findTesterPersister()
	a.additions = c.findAdditions(a.testerPersister)
	if err := c.err(); err != nil {
		return nil, err
	}
	if c.layout.year.classic && c.layout.usesStudentRaft() && c.usesCondInstall(c.layout.year) {
		p := &c.layout.packages[0]
		p.functions = append(p.functions, function{"CondInstallSnapshot", "Raft",
			"func (rf *Raft) CondInstallSnapshot(lastIncludedTerm int, lastIncludedIndex int, snapshot []byte) bool"})
	}
	return a, a.checkRequiredFuncs()
}
