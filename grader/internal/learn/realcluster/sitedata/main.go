// Sitedata prints the program for "go run ." as JSON, for the website's downloads. In site/src/base/go.d.ts, its type
// is RealCluster.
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

type siteData struct {
	Module     string                        `json:"module"`
	Program    map[string]string             `json:"program"`
	MarkerFile string                        `json:"markerFile"`
	StoreFile  string                        `json:"storeFile"`
	Readmes    map[string]realcluster.Readme `json:"readmes"`
	Stubs      map[string]string             `json:"stubs"` // the skeleton's files that the program replaces

	StubHashes     map[string][]uint32 `json:"stubHashes"`
	OutdatedHashes map[string][]uint32 `json:"outdatedHashes"`
}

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

	err = json.NewEncoder(os.Stdout).Encode(siteData{
		Module:         realcluster.Module,
		Program:        realcluster.Program(),
		MarkerFile:     realcluster.MarkerFile,
		StoreFile:      realcluster.StoreFile,
		Readmes:        realcluster.Readmes(),
		Stubs:          stubs,
		StubHashes:     realcluster.StubHashes,
		OutdatedHashes: realcluster.OutdatedHashes,
	})
	if err != nil {
		log.Fatal(err)
	}
}
