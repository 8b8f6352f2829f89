// Sitedata prints the exercises as JSON for the website. In site/src/base/go.d.ts, its type is ExerciseSet.
//
//	go run ./grader/internal/learn/steps/sitedata [-lang zh] [-solutions=false]
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"

	"github.com/raftlab/raftlab/grader/internal/learn/steps"
)

type siteData struct {
	Steps    []exercise     `json:"steps"`
	Pieces   []steps.Piece  `json:"pieces"`
	Skeleton steps.Files    `json:"skeleton"`
	Courses  []steps.Course `json:"courses"`
	Finale   steps.Finale   `json:"finale"`

	// Suspects maps a property, such as "Election Safety", to the numbers of the exercises that can violate it.
	Suspects map[string][]int `json:"suspects"`
}

// An exercise is a steps.Exercise with its texts in one language.
type exercise struct {
	Number     int      `json:"number"`
	Name       string   `json:"name"`
	Lesson     string   `json:"lesson"`
	Tests      []string `json:"tests"`
	Exam       []string `json:"exam"`
	Title      string   `json:"title"`
	Problem    string   `json:"problem"`
	Task       string   `json:"task"`
	Rule       string   `json:"rule"`
	Hints      []string `json:"hints"`
	Pseudocode string   `json:"pseudocode"`
	File       string   `json:"file"`
	Given      string   `json:"given"`
	Solution   string   `json:"solution"`
	Method     string   `json:"method"`
	Caller     string   `json:"caller"`
	Rewrite    *rewrite `json:"rewrite,omitempty"`

	// SameFunction is the number of an earlier exercise whose code is further down in the same function, or 0.
	SameFunction int `json:"sameFunction"`
}

// A rewrite is a steps.Rewrite with its texts in one language.
type rewrite struct {
	Folder  string   `json:"folder"`
	Methods []string `json:"methods"`
	Removed []string `json:"removed"`
	Body    string   `json:"body"`
	Task    string   `json:"task"`
}

func newRewrite(r *steps.Rewrite, lang string) *rewrite {
	if r == nil {
		return nil
	}
	return &rewrite{
		Folder: r.Folder, Methods: r.Methods, Removed: append([]string{}, r.Removed...),
		Body: steps.EmptyBody(lang), Task: r.In(lang).Task,
	}
}

func main() {
	lang := flag.String("lang", "en", "print the texts in this language")
	solutions := flag.Bool("solutions", true, "include the solutions")
	flag.Parse()

	p := siteData{
		Pieces: steps.Pieces(*lang), Skeleton: steps.Skeleton(), Courses: steps.Courses(),
		Finale: steps.FinaleIn(*lang), Suspects: steps.Suspects(len(steps.All())),
	}
	for _, s := range steps.All() {
		text := s.In(*lang)
		if !*solutions {
			s.Solution = ""
		}
		p.Steps = append(p.Steps, exercise{
			Number: s.Number, Name: s.Name, Lesson: s.Lesson,
			Tests: s.Tests, Exam: append([]string{}, s.Exam...), // an empty list must be encoded as [], not null
			Title: text.Title, Problem: text.Problem, Task: text.Task, Rule: text.Rule,
			Hints: text.Hints, Pseudocode: text.Pseudocode,
			File: s.File, Given: s.Given, Solution: s.Solution,
			Method: s.Method, Caller: s.Caller, Rewrite: newRewrite(s.Rewrite, *lang),
			SameFunction: steps.SameFunction(s),
		})
	}
	if err := json.NewEncoder(os.Stdout).Encode(p); err != nil {
		log.Fatal(err)
	}
}
