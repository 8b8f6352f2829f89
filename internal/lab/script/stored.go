package script

// This file reads the Starlark of earlier releases. Results folders, courses and saved failures store their lab as
// text, and a lab's hash covers that text. So the text stays as it is, and its calls are translated while it executes.
// A maintained lab that makes such a call gets an error with the upgrade step instead.

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"go.starlark.net/resolve"
	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/i18n"
)

// LoadStored is like Load, but for the copy of a lab that this or an earlier release has stored.
func LoadStored(fsys fs.FS, named func(string) (fs.FS, bool)) (*Lab, error) {
	_, err := fs.Stat(fsys, AddsReplacedPoints)
	return load(fsys, named, &storedLab{release: declaredRelease(fsys), addsReplacedPoints: err == nil})
}

// storedLab has the settings with which a loader reads a stored lab. It is nil for a maintained lab.
type storedLab struct {
	release            string // the argument of lab(release = ...), or noRelease
	addsReplacedPoints bool   // the lab's folder contains the file AddsReplacedPoints
}

// IgnoresFile reports whether a file in the folder of a maintained lab has a meaning only in a stored lab. That happens
// if the author has unpacked a stored lab. The file must not be stored again, because it would change the tests.
func (l *Lab) IgnoresFile(name string) bool {
	_, _, isCopy := splitCopyName(name)
	return !l.stored && (name == AddsReplacedPoints || (isCopy && strings.HasPrefix(name, BaseLabsDir+"/")))
}

// Old arguments

// takeArgument removes a keyword argument from kw, and unpacks it into the variable `to`. It reports whether the call
// has that argument.
func takeArgument(b *starlark.Builtin, kw *[]starlark.Tuple, name string, to any) (found bool, err error) {
	i := slices.IndexFunc(*kw, func(pair starlark.Tuple) bool { return pair[0] == starlark.String(name) })
	if i < 0 {
		return false, nil
	}
	argument := (*kw)[i : i+1]
	*kw = slices.Concat((*kw)[:i], (*kw)[i+1:])
	return true, starlark.UnpackArgs(b.Name(), nil, argument, name, to)
}

// setArgument sets a keyword argument in kw, and replaces its value if it has one.
func setArgument(kw *[]starlark.Tuple, name string, value starlark.Value) {
	others := slices.DeleteFunc(slices.Clone(*kw), func(pair starlark.Tuple) bool { return pair[0] == starlark.String(name) })
	*kw = append(others, starlark.Tuple{starlark.String(name), value})
}

// upgradeSteps tells the author of a maintained lab what to write instead of an old argument.
var upgradeSteps = map[string]map[string]string{
	"lab": {"service": "Rename it to extends"},
	"test": {
		"after": `Rename it to counts_in, which moves the test into that part, or delete it`,
		"rsm":   `Write component = "rsm" instead`,
	},
}

// refuseOldArguments returns an error with the upgrade step if a maintained lab passes an old argument to b.
func (ld *loader) refuseOldArguments(b *starlark.Builtin, kw []starlark.Tuple) error {
	if ld.stored != nil {
		return nil
	}
	for _, pair := range kw {
		name, _ := starlark.AsString(pair[0])
		if step, ok := upgradeSteps[b.Name()][name]; ok {
			return fmt.Errorf("%s(...) no longer has the argument %s. %s", b.Name(), name, step)
		}
		if _, isDict := pair[1].(*starlark.Dict); isDict && name == "title" {
			return errors.New("title: expected a string or text(en, zh), found dict")
		}
	}
	return nil
}

// translateLab returns today's arguments for a call of lab(...).
func (ld *loader) translateLab(b *starlark.Builtin, kw []starlark.Tuple) ([]starlark.Tuple, error) {
	if err := ld.refuseOldArguments(b, kw); err != nil {
		return nil, err
	}

	// The release of a lab that another one extends has no effect. Its author may have copied it from any release.
	release := lastRelease
	if _, err := takeArgument(b, &kw, "release", &release); err != nil {
		return nil, err
	}
	if release != lastRelease && ld.stored == nil && !ld.isBase {
		return nil, fmt.Errorf("release = %q is no longer supported, because load always means the installed lab. "+
			"Delete the argument. To keep the old functions of a lab such as kv, copy that release's labs/kv/*.star "+
			"to %s/kv in your lab's folder", release, BaseLabsDir)
	}

	var service, extends string
	if found, err := takeArgument(b, &kw, "service", &service); !found || err != nil {
		return kw, err
	}
	_, err := takeArgument(b, &kw, "extends", &extends)
	setArgument(&kw, "extends", starlark.String(cmp.Or(extends, service)))
	return kw, err
}

// translateTest returns today's arguments for a call of test(...). The argument "after" has no equivalent, so it sets
// t.RequiresPart.
func (ld *loader) translateTest(b *starlark.Builtin, kw []starlark.Tuple, t *Test) ([]starlark.Tuple, error) {
	if err := ld.refuseOldArguments(b, kw); err != nil {
		return nil, err
	}

	rsm := false
	_, afterErr := takeArgument(b, &kw, "after", &t.RequiresPart)
	_, rsmErr := takeArgument(b, &kw, "rsm", &rsm)
	if rsm {
		setArgument(&kw, "component", starlark.String("rsm"))
	}
	return kw, cmp.Or(afterErr, rsmErr)
}

// oldScenarioFunction is the name of scenario(...) in the files of 0.1. A scenario file always counts as stored,
// because grade wrote it.
const oldScenarioFunction = "world"

// translateScenario returns today's arguments for a call of scenario(...).
func translateScenario(b *starlark.Builtin, kw []starlark.Tuple) ([]starlark.Tuple, error) {
	name := ""
	if _, err := takeArgument(b, &kw, "service", &name); name == "" || err != nil {
		return kw, err
	}

	model, ok := map[string]string{"kv": "kv", "lock": "lock", "kvraft": "kv"}[name]
	if !ok {
		return nil, fmt.Errorf("service: expected kv, lock or kvraft, found %q. Use lab and model instead", name)
	}
	setArgument(&kw, "lab", starlark.String(name))
	setArgument(&kw, "model", starlark.String(model))
	setArgument(&kw, "course_network", starlark.Bool(name == "kvraft"))
	return kw, nil
}

// unpackStoredDict reads a bilingual text of the form {"en": "...", "zh": "..."}.
func (t *textValue) unpackStoredDict(d *starlark.Dict) error {
	texts := make(map[string]string)
	for _, item := range d.Items() {
		lang, ok1 := starlark.AsString(item[0])
		text, ok2 := starlark.AsString(item[1])
		if !ok1 || !ok2 {
			return fmt.Errorf("expected text(en, zh), found %s", d)
		}
		texts[lang] = text
	}

	if texts["en"] == "" {
		return fmt.Errorf("expected text(en, zh), found %s", d)
	}
	t.Text = i18n.Text{En: texts["en"], Zh: texts["zh"]}
	return nil
}

// Copies of built-in files
//
// From 0.12 to 0.14, a lab loaded the functions of built-in labs as they were in the release that lab(release = ...)
// named. It was stored with the copies that it used, such as "extends/kv/work@0.11.star".

const (
	// lastRelease is the last release that wrote lab(release = ...). It has no copies.
	lastRelease = "0.14"
	// noRelease stands for the release of a lab that declared none, as in "kv/work@default.star".
	noRelease = "default"
)

// copiedReleases lists the releases that have copies, oldest first.
var copiedReleases = strings.Fields("0.1 0.2 0.3 0.4 0.5 0.6 0.7 0.8 0.9 0.10 0.11 0.12 0.13")

// searchOrder returns the releases in whose copies a file of the given release looks for a name.
func searchOrder(release string) []string {
	if release == noRelease {
		return strings.Fields("default 0.11 0.10 0.9 0.8 0.7 0.6 0.5 0.4 0.3 0.2 0.1 0.12 0.13")
	}
	if i := slices.Index(copiedReleases, release); i >= 0 {
		return copiedReleases[i:]
	}
	return nil
}

// splitCopyName splits "kv/work@0.11.star" into "kv/work.star" and "0.11". It reports whether name is that of a copy.
func splitCopyName(name string) (file, release string, ok bool) {
	stem, release, ok := strings.Cut(strings.TrimSuffix(name, ".star"), "@")
	return stem + ".star", release, ok && searchOrder(release) != nil
}

// declaredRelease returns the argument of lab(release = ...), or noRelease. It reads the syntax of lab.star, because
// the file's load statements run before its call of lab(...). Labs with copies had to write the value as a literal.
func declaredRelease(fsys fs.FS) string {
	release := noRelease
	src, _ := fs.ReadFile(fsys, "lab.star")
	file, err := dialect.Parse("lab.star", repairSource("lab.star", src), 0)
	if err != nil {
		return release // executing the file reports the mistake
	}

	isIdent := func(e syntax.Expr, name string) bool {
		id, ok := e.(*syntax.Ident)
		return ok && id.Name == name
	}
	walk(file, func(n syntax.Node) {
		call, ok := n.(*syntax.CallExpr)
		if !ok || !isIdent(call.Fn, "lab") {
			return
		}
		for _, arg := range call.Args {
			if named, ok := arg.(*syntax.BinaryExpr); ok && named.Op == syntax.EQ && isIdent(named.X, "release") {
				if literal, ok := named.Y.(*syntax.Literal); ok {
					release = fmt.Sprint(literal.Value)
				}
			}
		}
	})
	return release
}

// loadFromCopies implements a load statement in a stored lab. `from` is the syntax of the file that has the statement,
// `module` is its first argument, and `file` is the path that this stands for. Each name comes from the first copy
// that defines it, or else from the file itself. The result lacks unknown names.
func (ld *loader) loadFromCopies(from *syntax.File, module, file string) (starlark.StringDict, error) {
	release := ld.stored.release
	if ld.labOfFile[from.Path] != "" {
		_, release, _ = splitCopyName(from.Path) // "" for a built-in file that is no copy
	}

	// The search executes nothing, because the lab's hash covers only the copies that it uses.
	copies := make(map[string]string)
	if _, lab, _ := ld.read(file); lab != "" {
		for _, r := range searchOrder(release) {
			candidate := strings.TrimSuffix(file, ".star") + "@" + r + ".star"
			for _, name := range ld.globalNames(candidate) {
				copies[name] = cmp.Or(copies[name], candidate)
			}
		}
	}

	values := make(starlark.StringDict)
	for _, name := range namesLoadedFrom(from, module) {
		globals, err := ld.load(cmp.Or(copies[name], file))
		if err != nil {
			return nil, err
		}
		if value, ok := globals[name]; ok {
			values[name] = value
		}
	}
	return values, nil
}

// namesLoadedFrom returns the names that a file's load statements take from a module.
func namesLoadedFrom(file *syntax.File, module string) (names []string) {
	for _, stmt := range file.Stmts {
		if load, ok := stmt.(*syntax.LoadStmt); ok && load.ModuleName() == module {
			for _, id := range load.From {
				names = append(names, id.Name)
			}
		}
	}
	return names
}

// globalNames returns the names that a copy defines, or nil if the copy doesn't exist.
func (ld *loader) globalNames(file string) (names []string) {
	if m := ld.loaded[file]; m != nil {
		return m.globals.Keys()
	}

	src, _, err := ld.read(file)
	if err != nil {
		return nil
	}
	tree, err := dialect.Parse(file, src, 0)
	if err != nil || resolve.File(tree, ld.predeclared().Has, starlark.Universe.Has) != nil {
		return nil // only a damaged results folder has such a copy, and the lab's hash reveals that
	}
	for _, global := range tree.Module.(*resolve.Module).Globals {
		names = append(names, global.First.Name)
	}
	return names
}

// predeclaredIn returns the built-in names for executing a file. In a copy such as "kv/work@0.11.star", a function such
// as test(...) declares nothing. Instead, it executes the original "kv/work.star", if that hasn't been loaded yet.
//
// A lab may list "kv/faults.star" among its parts, and also load a function from it. It then gets each test only once.
// A lab may also rely on a load statement for declarations, such as the targeted faults in "raft/strike.star".
func (ld *loader) predeclaredIn(file string) starlark.StringDict {
	original, _, isCopy := splitCopyName(file)
	if ld.stored == nil || !isCopy || ld.labOfFile[file] == "" {
		return ld.predeclared()
	}

	loadOriginal := func(*starlark.Thread, *starlark.Builtin, starlark.Tuple, []starlark.Tuple) (starlark.Value, error) {
		_, err := ld.load(original)
		return starlark.None, err
	}
	d := constants()
	for name := range ld.predeclared() {
		if !d.Has(name) {
			d[name] = starlark.NewBuiltin(name, loadOriginal)
		}
	}
	return d
}

// The points of replaced tests

// AddsReplacedPoints names an empty file that marks a stored lab of the releases up to 0.9. Suppose that the test "new"
// replaces the removed test "old". In such a lab, drop = ["old"] has no effect, and points = {"old": 5} adds 5 to the
// points of "new".
const AddsReplacedPoints = "legacy-replaces"

func (ld *loader) addsReplacedPoints() bool { return ld.stored != nil && ld.stored.addsReplacedPoints }

// overrideByAdding is like override, but follows the rule that AddsReplacedPoints describes.
func (ld *loader) overrideByAdding(t *Test, existing map[string]*Test) (points float64, set, dropped bool) {
	names := t.Names()
	added := 0.0
	for _, old := range t.Replaces {
		if existing[old] != nil {
			names = append(names, old)
		} else {
			added += ld.points[old]
		}
	}

	points, set = ReplacedPoints(ld.points, names, nil)
	if !set {
		points = t.Points
	}
	return points + added, set || added > 0, slices.ContainsFunc(names, ld.isDropped)
}
