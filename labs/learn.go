package labs

// This file embeds the exercises and the bug clinic. Each has a separate variable, so that the linker leaves out what a
// program doesn't use. For example, the website's grader has the exercises' tests, but not their solutions.

import (
	"embed"
	"io/fs"
)

var (
	//go:embed steps/*.txt steps/en.md steps/zh.md steps/program
	stepFiles embed.FS
	//go:embed steps/checks
	stepChecks embed.FS
	//go:embed clinic/cases/*.json clinic/server/*.txtar clinic/server/names.txt
	clinicFiles embed.FS
)

// StepsName is the value of the flag --lab that selects the exercises' tests.
const StepsName = "raft-steps"

// Steps returns the exercises' lists, their instructions and the finished program. steps/README.md describes the files.
func Steps() fs.FS { return subfolder(stepFiles, "steps") }

// StepChecks returns the exercises' tests as the files of a lab.
func StepChecks() fs.FS { return subfolder(stepChecks, "steps/checks") }

// Clinic returns the cases of the bug clinic, and the server in which they plant their bugs.
func Clinic() fs.FS { return subfolder(clinicFiles, "clinic") }
