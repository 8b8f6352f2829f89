// Package view decides what a report shows of a result. The terminal's report, the export formats, the website and the
// HTML replay each draw a result in their own way, but they must agree on what matters most. The package serves
// raftlab's front ends, and changes freely.
//
//   - [Problems] lists the failures and the warnings, and [FixFirst] picks the failure that the student should fix first.
//   - [OpeningOf] chooses the sentences and the code with which the explanation of a failure begins.
//   - [AdviceItems] selects the remarks that cost no points.
//   - [Summarize] describes a cause without the details of its run.
//   - [WithoutLines] removes the student's source lines.
//
// All of these are derived from a result, and none of them runs the student's code.
package view
