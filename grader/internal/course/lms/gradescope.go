package lms

import (
	"bytes"
	"io"
	"io/fs"

	"go.yaml.in/yaml/v3"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// gradescopeFile is the file in a Gradescope export that lists the students of each submission folder.
const gradescopeFile = "submission_metadata.yml"

// gradescopeMetadata parses the submission_metadata.yml at the given path. The file may consist of several YAML
// documents. The result maps each folder name to one Submission per submitter, and is nil if the file can't be read.
func gradescopeMetadata(fsys fs.FS, name string) (map[string][]*Submission, error) {
	b, err := fs.ReadFile(fsys, name)
	if err != nil {
		return nil, nil
	}

	all := make(map[string][]*Submission)
	// The parser wants "---" between documents, but the file may have only "...".
	b = bytes.ReplaceAll(b, []byte("\n...\n"), []byte("\n---\n"))
	for d := yaml.NewDecoder(bytes.NewReader(b)); ; {
		var meta map[string]struct {
			Submitters []struct {
				Name  string `yaml:":name"`
				SID   string `yaml:":sid"`
				Email string `yaml:":email"`
			} `yaml:":submitters"`
			Created string `yaml:":created_at"`
		}
		if err := d.Decode(&meta); err == io.EOF {
			return all, nil
		} else if err != nil {
			return all, err
		}

		for folder, m := range meta {
			at, _, _ := table.Time(m.Created) // an invalid time counts as unknown
			group := ""
			if len(m.Submitters) > 1 {
				group = folder
			}
			for _, p := range m.Submitters {
				all[folder] = append(all[folder], &Submission{System: Gradescope, ID: p.Name, Name: p.Name,
					Email: p.Email, Number: p.SID, Submitted: at, Group: group})
			}
		}
	}
}
