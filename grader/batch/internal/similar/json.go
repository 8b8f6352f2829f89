package similar

// This file converts a Code to JSON and back, so that a batch needn't parse the unchanged programs again. The form may
// change in any release.

import "encoding/json"

type codeJSON struct {
	FollowsTutorial bool
	TutorialPercent int
	HasOwnFile      bool
	Functions       []Function
	Lines           []int32
	Windows         [][3]uint64 // the fields of each window
}

// MarshalJSON encodes a finished Code.
func (c *Code) MarshalJSON() ([]byte, error) {
	out := codeJSON{c.FollowsTutorial, c.TutorialPercent, c.HasOwnFile, c.functions, c.lines, nil}
	for _, w := range c.windows {
		out.Windows = append(out.Windows, [3]uint64{w.hash, uint64(w.start), uint64(w.function)})
	}
	return json.Marshal(out)
}

// UnmarshalJSON decodes the output of MarshalJSON.
func (c *Code) UnmarshalJSON(data []byte) error {
	var in codeJSON
	if err := json.Unmarshal(data, &in); err != nil {
		return err
	}
	*c = Code{
		FollowsTutorial: in.FollowsTutorial, TutorialPercent: in.TutorialPercent, HasOwnFile: in.HasOwnFile,
		functions: in.Functions, lines: in.Lines,
	}
	c.windows = make([]window, len(in.Windows))
	for i, w := range in.Windows {
		c.windows[i] = window{w[0], int32(w[1]), int32(w[2])}
	}
	return nil
}
