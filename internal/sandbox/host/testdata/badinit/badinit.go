// Command badinit is a test server that fails before its first step. The hour at which it
// boots says how.
package main

import (
	"os"
	"time"

	"github.com/raftlab/raftlab/labs/kit/guest"
)

var sink []byte

func init() {
	guest.Main(guest.Program{Server: func(*guest.Env) *guest.Node {
		guest.Require("Make", nil)
		return nil
	}})
	switch time.Now().UTC().Hour() {
	case 1:
		for sink == nil { // spin line
		}
	case 2:
		<-make(chan int)
	case 3:
		time.Sleep(time.Hour)
	case 4:
		os.Exit(0)
	case 5:
		panic("not yet")
	case 6:
		for {
			println("again and again")
		}
	}
}

func main() {}
