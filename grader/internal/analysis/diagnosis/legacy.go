package diagnosis

// isWrongStepWithoutKind reports whether an old stored result names an action that Raft forbids as its cause. Such
// results have no Cause.Kind, so their title decides. The string below must therefore stay as it is, even if the
// current title is reworded.
func isWrongStepWithoutKind(c *Cause) bool { return c.Kind == "" && c.Title.En == "First wrong step" }
