package submission

// adapted is checked code with everything that is needed to run it on the kit.
type adapted struct {
	*checker
	// Until 2024, package raft declares its own Persister and ApplyMsg.
	disk    *disk             // nil: the generated file declares the Persister
	applies map[string]string // see applyFields
	// tester is the student's Persister in package tester, or nil if the kit's is used.
	tester *ownDisk
	// additions are the student's additions to packages that the kit replaces.
	additions []*file
	// hasCounters is set if the code has package variables that nodes share.
	hasCounters bool
}

// adapt finds out what the kit has to call, keep and replace. It reports missing
// functions that the lab asks for.
func adapt(c *checker) (*adapted, error) {
	a := &adapted{checker: c}
	if c.l.year.classic && c.l.ownRaft() {
		a.disk, a.applies = c.findDisk(), c.applyFields()
	}
	a.tester = c.findTesterDisk()
	a.additions = c.findAdditions(a.tester)
	if err := c.err(); err != nil {
		return nil, err
	}
	if c.l.year.classic && c.l.ownRaft() && c.conditional(c.l.year) {
		p := &c.l.packages[0]
		p.functions = append(p.functions, function{"CondInstallSnapshot", "Raft",
			"func (rf *Raft) CondInstallSnapshot(lastIncludedTerm int, lastIncludedIndex int, snapshot []byte) bool"})
	}
	return a, a.shape()
}
