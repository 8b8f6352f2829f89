package conventions_test

import (
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// stages lists the prefixes of the file names in our two largest packages. A file may use its own stage and the earlier
// ones.
var stages = map[string]string{
	"grader": "doc result lab program run verdict races replay hunt",
	"grader/batch": `doc version format course input store assignment folder grade feedback review upload report
		run edit verify semester`,
}

func TestStagesOfGrader(t *testing.T) {
	for folder, order := range stages {
		t.Run(folder, func(t *testing.T) { checkStages(t, folder, strings.Fields(order)) })
	}
}

func checkStages(t *testing.T, folder string, stages []string) {
	mode := packages.NeedName | packages.NeedImports | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo
	list, err := packages.Load(&packages.Config{Mode: mode}, module+folder)
	if err != nil || packages.PrintErrors(list) > 0 {
		t.Fatal("can't load the package:", err)
	}

	p := list[0]
	stageOf := func(pos token.Pos) int {
		file := filepath.Base(p.Fset.File(pos).Name())
		stage := slices.Index(stages, file[:strings.IndexAny(file, "_.")])
		if stage < 0 {
			t.Fatalf("the name of %s must begin with one of %v", file, stages)
		}
		return stage
	}
	for name, used := range p.TypesInfo.Uses {
		if used.Pkg() == p.Types && stageOf(used.Pos()) > stageOf(name.Pos()) {
			t.Errorf("%s: %s belongs to the later stage %q", p.Fset.Position(name.Pos()), name, stages[stageOf(used.Pos())])
		}
	}
}
