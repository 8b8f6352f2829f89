package courselabs

import (
	"reflect"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/labs"
)

func TestRequiredAgreesWithTheLoadedLab(t *testing.T) {
	for _, name := range labs.Names {
		lab, err := grader.OpenLab(name)
		if err != nil {
			t.Fatal(err)
		}
		files, _ := labs.Named(name)
		if got, err := Required(files); err != nil || !reflect.DeepEqual(got, lab.Submission()) {
			t.Errorf("%s: got %v and the error %v, want %v", name, got, err, lab.Submission())
		}
	}
}
