//go:build !raftlabrace
// +build !raftlabrace

package labgob

import "sync"

// pool recycles buffers, encoders and decoders between messages. pool_race.go replaces it for Go's race detector.
type pool = sync.Pool
