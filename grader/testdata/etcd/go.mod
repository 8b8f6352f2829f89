module raftlab.example/lab

go 1.27

require (
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	go.etcd.io/raft/v3 v3.6.0
	google.golang.org/protobuf v1.33.0 // indirect
)
