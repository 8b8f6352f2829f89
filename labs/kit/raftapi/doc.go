// Package raftapi defines the interface between a student's Raft and the service that uses it. It matches MIT's
// package of the same name, which exists since 2025, and contains only types.
package raftapi
