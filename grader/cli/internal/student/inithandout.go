package student

// This file adds a built-in lab's handout to its skeleton, so that a learner can read it without a network.

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/labs"
)

// repositoryURL is the address of the repository's files.
const repositoryURL = "https://github.com/raftlab/raftlab/blob/main/"

// handoutDir is the folder with the handouts in a learner's folder.
const handoutDir = "handout"

var (
	// relativeLink matches a Markdown link to another file of the repository, up to its anchor.
	relativeLink = regexp.MustCompile(`\]\(\.\./[^)#]+`)
	// handoutSource matches the path of a handout in the repository. Its groups are the lab and the language.
	handoutSource = regexp.MustCompile(`^labs/(\w+)/handout/(\w+)\.md$`)
)

// handoutFile returns the path of a lab's handout in a learner's folder, such as handout/kv.zh.md.
func handoutFile(lab, lang string) string {
	if lang == "zh" {
		return handoutDir + "/" + lab + ".zh.md"
	}
	return handoutDir + "/" + lab + ".md"
}

// withHandouts returns the skeleton with the lab's handout in both languages. The READMEs link to these copies.
func withHandouts(lab string, skeleton fs.FS) (fs.FS, error) {
	files, err := readSkeleton(skeleton)
	if err != nil {
		return nil, err
	}

	for lang, readme := range map[string]string{"en": "README.md", "zh": "README.zh.md"} {
		if err := addHandouts(files, lab, lang); err != nil {
			return nil, err
		}
		online := "<" + repositoryURL + "labs/" + lab + "/handout/" + lang + ".md>"
		local := "[" + handoutFile(lab, lang) + "](" + handoutFile(lab, lang) + ")"
		files[readme] = []byte(strings.ReplaceAll(string(files[readme]), online, local))
	}
	return skeletonFS(files)
}

// addHandouts adds a lab's handout to files, with the handouts that it links to: for example, only Raft's handout
// states the rules of all labs. Links to the manual become links to the repository.
func addHandouts(files map[string][]byte, lab, lang string) error {
	needed := []string{lab}
	for i := 0; i < len(needed); i++ {
		name := needed[i]
		source, _ := labs.Named(name) // handouts link only to built-in labs
		text, err := fs.ReadFile(source, "handout/"+lang+".md")
		if err != nil {
			return err
		}

		files[handoutFile(name, lang)] = relativeLink.ReplaceAllFunc(text, func(link []byte) []byte {
			target := path.Join("labs", name, "handout", strings.TrimPrefix(string(link), "]("))
			m := handoutSource.FindStringSubmatch(target)
			if m == nil {
				return []byte("](" + repositoryURL + target)
			}
			if !slices.Contains(needed, m[1]) {
				needed = append(needed, m[1])
			}
			return []byte("](" + path.Base(handoutFile(m[1], m[2])))
		})
	}
	return nil
}
