package diagnosis

import "encoding/json"

// valuesDiffer no longer detects anything. Stored results can still name it, and need its title.
var valuesDiffer = &rule{name: "values-differ", title: titleValuesDiffer}

// isWrongStepWithoutKind reports whether an old stored result names an action that Raft forbids as its cause. Such
// results have no Cause.Kind, so their title decides. The string below must therefore stay as it is, even if the
// current title is reworded.
func isWrongStepWithoutKind(c *Cause) bool { return c.Kind == "" && c.Title.En == "First wrong step" }

// UnmarshalJSON decodes a Cause, and replaces the heading of an earlier release by the current one for its Kind.
func (c *Cause) UnmarshalJSON(data []byte) error {
	type fields Cause // has no UnmarshalJSON method, which avoids infinite recursion
	if err := json.Unmarshal(data, (*fields)(c)); err != nil {
		return err
	}
	if title, known := titles[c.Kind]; known {
		c.Title = title
	}
	return nil
}
