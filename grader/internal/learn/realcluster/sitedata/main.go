// Sitedata prints the program for "go run ." as JSON, for the website's downloads. site/src/storage/realCluster.ts
// declares the matching TypeScript type.
//
//	go run ./grader/internal/learn/realcluster/sitedata
package main

import (
	"encoding/json"
	"io/fs"
	"log"
	"os"

	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/labs"
)

func main() {
	skeleton, err := labs.Skeleton(labs.Raft())
	if err != nil {
		log.Fatal(err)
	}
	stubs := make(map[string]string)
	for name := range realcluster.StubHashes {
		code, err := fs.ReadFile(skeleton, name)
		if err != nil {
			log.Fatal(err)
		}
		stubs[name] = string(code)
	}

	err = json.NewEncoder(os.Stdout).Encode(map[string]any{
		"module":         realcluster.Module,
		"program":        realcluster.Program(),
		"markerFile":     realcluster.MarkerFile,
		"storeFile":      realcluster.StoreFile,
		"readmes":        realcluster.Readmes(),
		"stubs":          stubs,
		"stubHashes":     realcluster.StubHashes,
		"outdatedHashes": realcluster.OutdatedHashes,
	})
	if err != nil {
		log.Fatal(err)
	}
}
