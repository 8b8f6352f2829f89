package courseyear

import (
	"slices"
	"testing"
)

func TestEveryFolderLeadsBackToItsPackage(t *testing.T) {
	for _, year := range All() {
		for _, pkg := range []string{"raft", "kvraft", "kvtest", "tester"} {
			if folder := year.Folder(pkg); Package(folder) != pkg || !slices.Contains(Folders(pkg), folder) {
				t.Errorf("%s: %s belongs to %s, and the folders of %s are %v",
					year.Name, folder, Package(folder), pkg, Folders(pkg))
			}
		}
	}
}

func TestAnyNumberMayFollowAPackagesName(t *testing.T) {
	for folder, want := range map[string]bool{"raft": true, "raft1": true, "raft99": true, "kvraft1": false, "raftapi": false} {
		if got := IsFolderOf(folder, "raft"); got != want {
			t.Errorf("%s: got %v, want %v", folder, got, want)
		}
	}
}
