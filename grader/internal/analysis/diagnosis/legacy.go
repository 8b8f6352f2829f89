package diagnosis

// isWrongStepWithoutKind is IsWrongStep for the results that are older than Cause.Kind. The text is that of the
// releases at that time, so it must not change when the title is reworded.
func isWrongStepWithoutKind(c *Cause) bool { return c.Kind == "" && c.Title.En == "First wrong step" }
