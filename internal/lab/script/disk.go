package script

import "slices"

// UsesDisk reports whether the part's tests may restart a server.
func (p *Part) UsesDisk() bool { return slices.Contains(p.uses, featureDisk) }
