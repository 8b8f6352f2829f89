// Package wronglog describes a wrong log as data, which the coding steps draw.
package wronglog

import "github.com/raftlab/raftlab/internal/i18n"

// A LogComparison shows that a server's log is wrong after an event. It repeats the message of its violation as data,
// so that the website can draw the three logs.
type LogComparison struct {
	Event    i18n.Text `json:"event"` // what happened to the server, without the contents of the logs
	Before   LogTerms  `json:"before"`
	Expected LogTerms  `json:"expected"`
	Found    LogTerms  `json:"found"`
}

// LogTerms describes a log by the terms of its entries.
type LogTerms struct {
	First int   `json:"first"` // the index of the first entry; above 1 if earlier entries were discarded
	Terms []int `json:"terms"`
}
