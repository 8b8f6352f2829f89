package conventions_test

import (
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// stages lists the prefixes of the file names in package grader. A file may use its own stage and the earlier ones.
var stages = strings.Fields("doc result lab program run verdict cause races replay hunt recording interview livecluster")

func TestStagesOfGrader(t *testing.T) {
	mode := packages.NeedName | packages.NeedImports | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo
	list, err := packages.Load(&packages.Config{Mode: mode}, module+"grader")
	if err != nil || packages.PrintErrors(list) > 0 {
		t.Fatal("can't load package grader:", err)
	}

	p := list[0]
	stageOf := func(pos token.Pos) int {
		file := filepath.Base(p.Fset.File(pos).Name())
		stage := slices.Index(stages, file[:strings.IndexAny(file, "_.")])
		if stage < 0 {
			t.Fatalf("the name of grader/%s must begin with one of %v", file, stages)
		}
		return stage
	}
	for name, used := range p.TypesInfo.Uses {
		if used.Pkg() == p.Types && stageOf(used.Pos()) > stageOf(name.Pos()) {
			t.Errorf("%s: %s belongs to the later stage %q", p.Fset.Position(name.Pos()), name, stages[stageOf(used.Pos())])
		}
	}
}
