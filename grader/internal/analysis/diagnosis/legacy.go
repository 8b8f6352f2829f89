package diagnosis

// isWrongStepWithoutKind implements IsWrongStep for results that were stored before Cause.Kind existed. The string
// below is the title in those old results, so it must not change when the current title is reworded.
func isWrongStepWithoutKind(c *Cause) bool { return c.Kind == "" && c.Title.En == "First wrong step" }
