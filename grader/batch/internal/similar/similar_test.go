package similar

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// generate returns a program with a function for each character of spec, which has 50 windows that depend only on the
// character. A dot stands for a function that only this student has, and a slash starts another package.
func generate(student, spec string) *Code {
	operators := []string{"-", "/", "%", "&", "|", "^", "<<", ">>", "&^"}
	c := new(Code)
	for p, functions := range strings.Split(spec, "/") {
		src := "package p\n"
		for i, name := range functions {
			seed := string(name)
			if name == '.' {
				seed = fmt.Sprint(student, " ", p, i)
			}
			random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(seed))), 0))
			src += "func f() {\nreturn -x"
			for range 31 {
				src += " " + operators[random.IntN(len(operators))] + []string{" x", " x.y"}[random.IntN(2)]
			}
			src += "\n}\n"
		}
		name := fmt.Sprint(p, "/f.go")
		c.addFile(parseFile(name, []byte(src)))
	}
	c.compact()
	return c
}

// class returns the works of the students "0", "1" and so on.
func class(specs string) (works []Work) {
	for i, spec := range strings.Fields(specs) {
		id := fmt.Sprint(i)
		works = append(works, Work{Authors: []string{id}, Code: generate(id, spec)})
	}
	return works
}

func outcome(works []Work, starter Starter) (text string) {
	groups, undecided := Find(works, starter)
	for _, g := range groups {
		text += fmt.Sprint(g.Students)
	}
	if undecided {
		text += "note"
	}
	return cmp.Or(text, "nothing")
}

func TestFind(t *testing.T) {
	times := strings.Repeat
	for _, c := range []struct {
		name, class string
		starter     Starter
		want        string
	}{
		{"a copy", "abcd.. ..dcba", Skeleton, "[0 1]"},
		{"short programs", "ab ab", Skeleton, "nothing"},
		{"repeated code counts once", "aaaaaa aaaaaa", Skeleton, "nothing"},
		{"a small share", times("abcd................ ", 2), Skeleton, "nothing"},
		{"one package", times("abcd/................ ", 2), Skeleton, "[0 1]"},
		{"a class of two can't tell", "abcd.. abcd..", Unknown, "note"},
		{"a class of three can't tell", "abcd abcd abcd....", Unknown, "note"},
		{"one student rewrote starter code", "abcdefgh abcdefgh abcd....", Unknown, "note"},
		{"a third student lacks the code", "sabcd sabcd s....", Unknown, "[0 1]"},
		{"an undeclared handout", times("abcdefgh. ", 10), Skeleton, "note"},
		{"a copy and a handout", "abcdwxyz abcdwxyz " + times("abcd.... ", 8), Unknown, "[0 1]note"},
		{"a ring is the majority", times("abcd. ", 6) + "..... .....", Unknown, "[0 1 2 3 4 5]"},
		{"a ring of ten", times("abcd. ", 10) + times("..... ", 10), Unknown, "[0 1 2 3 4 5 6 7 8 9]"},
		{"idioms", times("abcd...... ", 10) + times("..... ", 20), Declared, "nothing"},
	} {
		if got := outcome(class(c.class), c.starter); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOnlyTheTeamsCodeIsExcused(t *testing.T) {
	team := map[string]*Code{"red": generate("red", "abcd")}
	for specs, want := range map[string]string{
		"abcd.. abcd..": "nothing", "abcdwxyz abcdwxyz": "[0 1]", "abcd.. abcd.. abcd..": "[0 1 2]",
	} {
		works := class(specs)
		works[0].Inherited, works[1].Inherited = team, team
		if got := outcome(works, Skeleton); got != want {
			t.Errorf("%s: got %s, want %s", specs, got, want)
		}
	}
}

func TestBehaviorOnlySupportsMatchingCode(t *testing.T) {
	var test grader.TestResult
	for seed := range uint64(minRuns) {
		test.Runs = append(test.Runs, grader.RunResult{Seed: seed, RPCs: minMessages, Behavior: "same"})
	}
	result := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{test}}}}
	for spec, want := range map[string]string{"...... ": "nothing", "abcd................ ": "[0 1]"} {
		works := class(spec + spec)
		works[0].Behaviors, works[1].Behaviors = BehaviorsOf(result), BehaviorsOf(result)
		if got := outcome(works, Skeleton); got != want {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}

func TestPassagesHaveTheLinesOfBothSides(t *testing.T) {
	groups, _ := Find(class("abcd ./.abcd"), Skeleton)
	want := [2]Passage{{"f", "0/f.go", 3, 3}, {"f", "1/f.go", 6, 6}}
	if got := groups[0].Pairs[0].Passages; len(got) != 4 || !slices.Contains(got, want) {
		t.Errorf("got %v, want four with %v", got, want)
	}
}

// 5,000 copies of one program are reported as a single group.
func TestALargeClass(t *testing.T) {
	code := generate("", "abcd")
	var works []Work
	for i := range 5000 {
		works = append(works, Work{Authors: []string{fmt.Sprint(i)}, Code: code})
	}
	if groups, _ := Find(works, Declared); len(groups) != 1 || len(groups[0].Students) != 5000 {
		t.Errorf("%d groups", len(groups))
	}
}
