package exectrace

// VoidFunctions returns the set of names under which the code declares only functions without results. For example, a
// clerk's Put is in the set if it returns nothing, although the test records the result "OK" for it. The RPC handler of
// the same name never has results.
func (c *Code) VoidFunctions() map[string]bool {
	isVoid := map[string]bool{}
	for _, s := range c.Statements {
		name := s.Function.Name.Name
		wasVoid, isKnown := isVoid[name]
		isVoid[name] = (wasVoid || !isKnown) && s.Function.Type.Results.NumFields() == 0
	}
	return isVoid
}
