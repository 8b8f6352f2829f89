package batch

// This file reads the copies of course files in results folders. A course file has no version. Only release 0.1 had
// other names, and ParseCourse knows only today's.

import (
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
)

// translateStoredCourse returns the text of a stored course file with today's names. In release 0.1, "edition" was
// named "profile", and the values of "raft" were "own" and "core". The names of tests need no translation, because the
// results folder also stores the lab that has them.
func translateStoredCourse(text string) []byte {
	settings, err := coursefile.Decode(text)
	if err != nil {
		return []byte(text) // ParseCourse reports the mistake
	}
	// The parser ignores the case of keys.
	keyOf := func(name string) string {
		for key := range settings {
			if strings.EqualFold(key, name) {
				return key
			}
		}
		return name
	}

	profile, edition, raft := keyOf("profile"), keyOf("edition"), keyOf("raft")
	year, hasProfile := settings[profile]
	oldRafts := map[string]grader.Raft{"own": grader.SubmittedRaft, "core": grader.ReferenceRaft}
	current, hasOldRaft := oldRafts[settings.Text(raft)]
	if !hasProfile && !hasOldRaft {
		return []byte(text) // messages then have the line numbers of the instructor's file
	}
	if hasProfile && settings.Text(edition) == "" {
		settings[edition] = year
	}
	delete(settings, profile)
	if hasOldRaft {
		settings[raft] = string(current)
	}

	translated, err := toml.Marshal(settings)
	if err != nil {
		return []byte(text)
	}
	return translated
}
