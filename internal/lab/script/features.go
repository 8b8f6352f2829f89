package script

// This file checks that a test doesn't rely on code that students write only in a later part of the lab. For example,
// a test of log replication must not restart a server, because persistence comes later. The check happens at run time,
// because a method such as c.calm restarts a server only if one is down.

import (
	"cmp"
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A feature is code that students write in one part of a lab. Tests of earlier parts must not rely on it.
type feature string

const (
	featureLog       feature = "log"
	featureDisk      feature = "disk"
	featureSnapshots feature = "snapshots"
)

var allFeatures = []feature{featureLog, featureDisk, featureSnapshots}

// featureTriggers describes, for each feature, the action of a test that requires it.
var featureTriggers = map[feature]i18n.Text{
	featureLog:       i18n.New("calls Start", "调用了 Start"),
	featureDisk:      i18n.New("restarts a server", "重启了服务器"),
	featureSnapshots: i18n.New("asks for snapshots", "要求生成快照"),
}

// featureList converts the list in part(uses = ...). If the argument is omitted, the part may use all features.
func featureList(v starlark.Value) ([]feature, error) {
	if v == nil {
		return allFeatures, nil
	}

	names, err := stringList("uses", v)
	var list []feature
	for _, name := range names {
		if !slices.Contains(allFeatures, feature(name)) {
			return nil, fmt.Errorf("uses: expected some of %q, found %q", allFeatures, name)
		}
		list = append(list, feature(name))
	}
	return list, err
}

// boot starts server n from its disk. If the server ran before, the test relies on persistence.
func (r *runner) boot(n int) {
	if r.cluster.Stats(n).Steps > 0 {
		r.noteFeatureUse(featureDisk)
	}
	r.cluster.Boot(n)
}

// noteFeatureUse is called when a test relies on the feature f, such as persistence. If f is missing from part(uses =
// ...), it stores a message for the lab's author in Outcome.Undeclared. Only the first such message is kept.
func (r *runner) noteFeatureUse(f feature) {
	if p := r.test.Part; r.test.Scenario == nil && r.outcome.Undeclared.IsZero() && !slices.Contains(p.uses, f) {
		r.outcome.Undeclared = i18n.Sprintf(
			"%s: the test %s %v, but its part %s doesn't list %q in uses. Change the test, or move it to a later "+
				"part with counts_in.",
			"%s：测试 %s %v，但它所属的部分 %s 没有在 uses 里列出 %q。请修改测试，或用 counts_in 把它移到后面的部分。",
			cmp.Or(r.line, r.test.Pos), r.test.Name, featureTriggers[f], p.Name, string(f))
	}
}
