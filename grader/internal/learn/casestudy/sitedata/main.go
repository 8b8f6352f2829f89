// Sitedata prints the logs of the clinic's failing runs as JSON, by case and language. Each log is the text that a
// terminal gets, with ANSI colors. site/src/clinic/loadLogs.ts reads them.
//
//	go run ./grader/internal/learn/casestudy/sitedata
package main

import (
	"encoding/json"
	"log"
	"os"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/learn/casestudy"
	"github.com/raftlab/raftlab/grader/internal/learn/clinic"
	"github.com/raftlab/raftlab/grader/report"
)

func main() {
	cases, err := clinic.Load()
	if err != nil {
		log.Fatal(err)
	}

	texts := make(map[string]map[string]string)
	for _, c := range cases {
		rows, err := casestudy.LoadLog(&c)
		if err != nil {
			log.Fatal(err)
		}
		texts[c.Name] = make(map[string]string)
		for _, lang := range []string{"en", "zh"} {
			var text strings.Builder
			if err := report.New(&text, report.Options{Lang: lang, Color: true}).Log(rows); err != nil {
				log.Fatal(err)
			}
			texts[c.Name][lang] = text.String()
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(texts); err != nil {
		log.Fatal(err)
	}
}
