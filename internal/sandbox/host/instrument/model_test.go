package instrument

import (
	"bytes"
	"testing"
)

// withData builds the WebAssembly module s, and adds a data section that contains the text.
func withData(s sample, text string) []byte {
	data := dataSection(segment{16, []byte(text)}, segment{64, []byte("end")})
	return cat(s.build(), sec(secData, data.body...))
}

// Module saves time by copying unchanged parts from a module that was instrumented earlier, the "model". Its
// result must equal that of instrumenting everything from scratch.
func TestAModelChangesNoResult(t *testing.T) {
	const loop = 3 // the index of the function main.loop
	edited := program.clone()
	renamed := program.clone()
	longer := program.clone()
	invalid := program.clone()
	edited.bodies[loop] = cat([]byte{opI32Const, 7, opDrop}, program.bodies[loop])
	renamed.names[loop] = "runtime.other" // the code is the same, but runtime functions get a different fuel check
	longer.names = append(longer.names, "main.more")
	longer.bodies = append(longer.bodies, program.bodies[loop])
	invalid.bodies[loop] = []byte{0xff}

	_, model, err := Module(withData(program, "a"), 16, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, wasm := range map[string][]byte{
		"the same module":     withData(program, "a"),
		"an edited function":  withData(edited, "a"),
		"a renamed function":  withData(renamed, "a"),
		"one more function":   withData(longer, "a"),
		"an invalid function": withData(invalid, "a"),
		"other data":          withData(program, "b"),
		"no data":             program.build(),
	} {
		want, wantErr := fromScratch(wasm, 32)
		got, _, err := Module(wasm, 32, model)
		if !bytes.Equal(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%s: the results differ. The errors are %v without the model, and %v with it", name, wantErr, err)
		}
	}
}

func TestEqualPartsComeFromTheModel(t *testing.T) {
	_, model, err := Module(withData(program, "original"), 16, nil)
	if err != nil {
		t.Fatal(err)
	}

	// Put marker texts into the earlier instrumented module (`model`), to see which of its parts Module copies.
	copy(model.functions()[3].instrumented, "edited")
	copy(model.functions()[4].instrumented, "equal")
	model.data = []byte("data")

	edited := program.clone()
	edited.bodies[3] = []byte{opI32Const, 7}
	got, _, err := Module(withData(edited, "original"), 16, model)
	if err != nil {
		t.Fatal(err)
	}
	for mark, want := range map[string]bool{"edited": false, "equal": true, "data": true} {
		if bytes.Contains(got, []byte(mark)) != want {
			t.Errorf("is the part %q copied? Want %t", mark, want)
		}
	}
}
