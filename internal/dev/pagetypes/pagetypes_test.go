package pagetypes

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/raftlab/raftlab/internal/dev/golden"
)

// A Go declaration is named by its package's folder and its own name, as in "grader/web.openRequest".

// dataTypes are the types that the website gets as files. The types of the functions need not be listed.
var dataTypes = []string{
	"grader/report.recordedRun",
	"internal/sim.Header",
	"wasm/toolchain.Manifest",
	"wasm/internal/toys.State",
	"grader/internal/learn/clinic.Case",
	"grader/internal/learn/casestudy.Study",
	"grader/internal/learn/steps/sitedata.siteData",
	"grader/internal/learn/realcluster/sitedata.siteData",
}

// names has the TypeScript name of each type whose Go name is ambiguous or unclear without its package.
var names = map[string]string{
	"grader.Failure":                                      "StoredFailure",
	"grader.Outcome":                                      "StoredOutcome",
	"grader.KeyRow":                                       "KeyHistoryRow",
	"grader.KeyLine":                                      "KeyHistoryLine",
	"grader.Path":                                         "CodePath",
	"grader/build.Command":                                "BuildCommand",
	"grader/build.Library":                                "GoLibrary",
	"grader/explain/recording.Variables":                  "VariablesInfo",
	"grader/explain/view.Line":                            "OpeningLine",
	"grader/explain/view.Finding":                         "ListedMistake",
	"grader/explain/view.Label":                           "FailureLabel",
	"grader/explain/view.Problem":                         "ReportProblem",
	"grader/internal/courselabs.Contents":                 "CheckoutContents",
	"grader/internal/courselabs.Lab":                      "CheckoutLab",
	"grader/internal/courselabs.Part":                     "CheckoutPart",
	"grader/internal/courselabs.Test":                     "CheckoutTest",
	"grader/internal/learn/blame.Answer":                  "BlameAnswer",
	"grader/internal/learn/blame.Folder":                  "BlameFolder",
	"grader/internal/learn/blame.Line":                    "BlameLine",
	"grader/internal/learn/blame.Question":                "BlameQuestion",
	"grader/internal/learn/blame.Step":                    "BlameStep",
	"grader/internal/learn/casestudy.Event":               "CaseEvent",
	"grader/internal/learn/clinic.Fix":                    "CaseFix",
	"grader/internal/learn/livecluster.Action":            "LiveAction",
	"grader/internal/learn/livecluster.Scenario":          "LiveScenario",
	"grader/internal/learn/livecluster.Update":            "LiveUpdate",
	"grader/internal/learn/realcluster/sitedata.siteData": "RealCluster",
	"grader/internal/learn/repair.Brief":                  "ExamBrief",
	"grader/internal/learn/repair.Task":                   "RepairTask",
	"grader/internal/learn/steps.Finale":                  "FinaleText",
	"grader/internal/learn/steps/sitedata.siteData":       "ExerciseSet",
	"grader/internal/progress.Summary":                    "ChangeSummary",
	"grader/internal/learn/repair.Verdict":                "RepairDecision",
	"grader/report.labList":                               "Lab",
	"grader/submission.Error":                             "BuildError",
	"grader/web.manifest":                                 "LibraryManifest",
	"grader/web.openRequest":                              "GradingOptions",
	"internal/check.Operation":                            "ClientOperation",
	"internal/racedetector.Lock":                          "HeldLock",
	"internal/racedetector.Place":                         "RacePlace",
	"internal/sim/step.ID":                                "StepID",
	"internal/sim.Header":                                 "TraceHeader",
	"internal/source/editor.Place":                        "CodePlace",
	"wasm/internal/toys.State":                            "ToyState",
	"wasm/toolchain.File":                                 "ToolchainFile",
	"wasm/toolchain.Place":                                "PackLocation",
}

// enums are the string types that can hold only their constants.
var enums = []string{
	"grader.Status", "grader.WaitKind", "grader/internal/learn/blame.kind", "grader/report.Cause",
	"grader/submission.Kind", "internal/check.Kind", "wasm/internal/session.Refusal",
}

// encodedResults has the type of each function of the grader that returns a json.RawMessage.
var encodedResults = map[string]string{"lab": "grader/report.labList", "recording": "grader/report.recordedRun"}

// exceptions has the TypeScript type of each type or field that its Go type doesn't describe well enough.
var exceptions = map[string]string{
	"grader/report.Decoded.Values":              "Plain[]",
	"grader/web.outcomeList":                    "(Outcome | null)[]",
	"grader/internal/learn/blame.Answer.Shared": "[number, number]",

	// Go needs only some of these fields, and leaves the others empty.
	"grader/internal/learn/blame.Question.Explained": "Partial<StoredFailure>",
	"grader/internal/learn/blame.Question.Failed":    "(Pick<TestResult, 'part' | 'name'> & { failure: Partial<StoredFailure> })[]",
	"grader/web.briefQuestion.Test":                  "Pick<TestResult, 'part' | 'name' | 'failure'> & Partial<TestResult>",
}

const typesHead = `// What Go and the page send to each other. Don't edit this file: make golden writes it from the Go declarations,
// which say what each field means. See internal/dev/pagetypes.

/** The JSON text of a T. The property exists only for the type checker. */
export type Json<T> = string & { readonly encodes: [T] };

/** A decoded value: a scalar's text, a struct, the end of a list, or a map. */
export type Plain =
  | string
  | { t?: string; f: [string, Plain][] }
  | { t?: string; n: number; e: Plain[] }
  | { t?: string; m: [Plain, Plain][] };
`

func TestPageTypes(t *testing.T) {
	src := &source{t: t, packages: make(map[string]*packages.Package)}
	src.load("linux", "amd64", dataTypes...)
	src.load("js", "wasm", "grader/web.Main", "wasm/cluster.main")

	w := &typeWriter{source: src, declared: make(map[string]string)}
	w.WriteString(typesHead)
	for _, name := range dataTypes {
		w.typeOf(src.lookUp(name).Type(), asJSON)
	}
	w.writeGraderFunctions()
	w.writeClusterFunctions()

	golden.Check(t, "../../../site/src/base/go.d.ts", w.String())
	golden.Check(t, "../../../site/src/player/traceConstants.ts", traceConstants(src))
}

// writeGraderFunctions declares the grader's API by the calling convention in grader/web/doc.go.
func (w *typeWriter) writeGraderFunctions() {
	w.typeOf(w.lookUp("grader/web.errorResponse").Type(), asJSON)

	var lines strings.Builder
	for name, f := range w.mapLiteral("grader/web", "functions") {
		signature := w.packages["grader/web"].TypesInfo.TypeOf(f).(*types.Signature)
		fmt.Fprintf(&lines, "  %s(%s): %s;\n", name, w.parameters(signature), w.graderResult(name, signature))
	}
	fmt.Fprintf(w, "\n/** The functions of grader/web. If one fails, it returns a Json<ErrorResponse> instead. */\n"+
		"export interface GraderFunctions {\n%s}\n", &lines)
}

func (w *typeWriter) graderResult(function string, signature *types.Signature) string {
	result := signature.Results().At(0).Type()
	if name, ok := encodedResults[function]; ok {
		result = w.lookUp(name).Type()
	}

	switch _, isPointer := result.(*types.Pointer); {
	case isError(result):
		return "Json<unknown>"
	case nameOf(result) == "grader/web.jsObject":
		return w.typeOf(typeArgument(result), asObject)
	case isPointer:
		return "Json<" + w.typeOf(result, asJSON) + " | null>"
	}
	return "Json<" + w.typeOf(result, asJSON) + ">"
}

// writeClusterFunctions declares the simulator's API. Each of its functions calls the Go function of the same name.
func (w *typeWriter) writeClusterFunctions() {
	var lines strings.Builder
	for name, value := range w.mapLiteral("wasm/cluster", "main") {
		if _, isFunction := value.(*ast.CallExpr); !isFunction {
			fmt.Fprintf(&lines, "  %s: %s;\n", name, w.typeOf(w.packages["wasm/cluster"].TypesInfo.TypeOf(value), asObject))
			continue
		}

		signature := w.lookUp("wasm/cluster." + name).Type().(*types.Signature)
		result := w.typeOf(signature.Results().At(0).Type(), asObject)
		if signature.Results().Len() > 1 {
			result += " | { error: string; refusal: ClusterRefusal }"
		}
		fmt.Fprintf(&lines, "  %s(%s): %s;\n", name, w.parameters(signature), result)
	}

	const refusal = "wasm/internal/session.Refusal"
	fmt.Fprintf(w, "\n/** %s */\nexport type ClusterRefusal = %s;\n", refusal, w.typeOf(w.lookUp(refusal).Type(), asObject))
	fmt.Fprintf(w, "\n/** The functions of wasm/cluster. */\nexport interface ClusterFunctions {\n%s}\n", &lines)
}

func traceConstants(src *source) string {
	var b strings.Builder
	b.WriteString("// The constants of the trace format. Don't edit this file: make golden writes it from package internal/sim,\n" +
		"// which says what each one means. See internal/dev/pagetypes.\n")

	for _, group := range []struct{ name, goType, prefix string }{
		{"Kind", "internal/sim.RecordKind", "Rec"},
		{"MsgKind", "internal/sim.MsgKind", "Msg"},
		{"Role", "internal/sim.Role", "Role"},
		{"DropReason", "", "Drop"}, // these constants have no type
	} {
		fmt.Fprintf(&b, "\nexport const %s = {\n", group.name)
		for _, c := range constants(src.packages["internal/sim"].Types) {
			name, hasPrefix := strings.CutPrefix(c.Name(), group.prefix)
			if nameOf(c.Type()) == group.goType && (hasPrefix || group.goType != "") {
				fmt.Fprintf(&b, "  %s: %s,\n", name, literal(c))
			}
		}
		b.WriteString("} as const;\n")
	}
	return b.String()
}
