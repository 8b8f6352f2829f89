package diagnosis

// IsProven reports whether c is a step that no correct program takes, and that can have led to the failure. Other causes
// may quote correct code. For example, a correct deletion loses a write if the shard's new owner never stored it.
// c may be nil.
func (c *Cause) IsProven() bool { return c != nil && IsWrongStep(c) }
