package batch

import (
	"strings"
	"testing"
)

// A value of the wrong type is described in the terms of the course file, and never by a Go type.
func TestWrongTypesInACourseFile(t *testing.T) {
	for text, want := range map[string]string{
		"[feedback]\nhidden = \"x\"":          "2: feedback.hidden: expected a list of texts",
		"[feedback]\nhidden = [1]":            "2: feedback.hidden: expected a list of texts",
		"feedback = {hidden = \"x\"}":         "1: feedback.hidden: expected a list of texts",
		"feedback.hide_seeds = \"yes\"":       "1: feedback.hide_seeds: expected true or false",
		"[feedback]\nhints = 1.5":             "2: feedback.hints: expected a whole number",
		"[seeds]\nfirst = -1":                 "2: seeds.first: expected a whole number from 0",
		"[late]\nper_day = \"10\"":            "2: late.per_day: expected a number",
		"[late]\ngrace = [1]":                 "2: late.grace: expected a duration",
		"[late]\ngrace = \"soon\"":            "2: late.grace: expected a duration",
		"[late]\ngrace = 5":                   "expected a duration",
		"[points]\n\"election/many\" = true":  "2: points.election/many: expected a number",
		"[students.ann]\nreason = 2026-01-01": "2: students.ann.reason: expected a text",
		"[students]\nann = 3":                 "2: students.ann: expected a table",
		"[students.ann.team]\na = \"bob\"":    "2: students.ann.team.a: expected a list",
		"title = 1\nlab = 2":                  "1: title: expected a text",
		"edition = 2024":                      "1: edition: expected a text",
		"seeds = 3":                           "1: seeds: expected a table",
		"[[late]]\nper_day = 1":               "1: late: expected a table",
		"[title]\nen = \"x\"":                 "1: title: expected a text",
		"[parts]\nelection = 1":               "parts: expected a list",
	} {
		_, err := ParseCourse("grade.toml", []byte(text))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
