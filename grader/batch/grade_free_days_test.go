package batch

import (
	"errors"
	"strings"
	"testing"
)

func TestFreeDaysSpanLabs(t *testing.T) { playHistories(t, "testdata/late-days.txtar") }

func TestSecondLabInOneFolderIsAnInputError(t *testing.T) {
	store, course, _ := openRelease(t, "b0086f2", "results", "course.toml")
	lab, err := OpenLab("kvsrv")
	if err != nil {
		t.Fatal(err)
	}
	b := &batchRun{o: &Options{Store: store, Course: course, Lab: lab}}
	err = b.openResults()
	if !errors.As(err, new(*InputError)) || !strings.Contains(err.Error(), lateDaysFile) {
		t.Errorf("got %#v", err)
	}
}
