//go:build !js

package frozen

import _ "embed"

//go:embed labs.txtar.gz
var archive []byte
