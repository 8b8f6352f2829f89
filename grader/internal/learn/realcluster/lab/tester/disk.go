package tester

// This file stores a Persister in a file: a checksum of the rest (4 bytes), the size of
// the state (8 bytes), the state, and the snapshot.

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

const headerSize = 4 + 8

// OpenDisk returns the disk that is stored in a file, or an empty one if there is no such
// file yet. Only package main may call it, because the tests have no real disk.
func OpenDisk(file string) (*Persister, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return &Persister{file: file}, nil
	}
	if err != nil {
		return nil, err
	}

	if len(data) < headerSize || binary.BigEndian.Uint32(data) != crc32.ChecksumIEEE(data[4:]) {
		return nil, fmt.Errorf("%s is damaged: its checksum is wrong", file)
	}
	size, rest := binary.BigEndian.Uint64(data[4:]), data[headerSize:]
	if size > uint64(len(rest)) {
		return nil, fmt.Errorf("%s is damaged: it is too short", file)
	}
	return &Persister{state: string(rest[:size]), snapshot: string(rest[size:]), file: file}, nil
}

func encodeDisk(state, snapshot []byte) []byte {
	data := make([]byte, headerSize)
	data = append(append(data, state...), snapshot...)
	binary.BigEndian.PutUint64(data[4:], uint64(len(state)))
	binary.BigEndian.PutUint32(data, crc32.ChecksumIEEE(data[4:]))
	return data
}

// replaceFile writes a new file, and then renames it. So a crash at any moment leaves
// either the old contents or the new ones.
func replaceFile(file string, data []byte) error {
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}

	// Windows refuses a rename while another program, such as a virus scanner, has the file open.
	err = os.Rename(f.Name(), file)
	for try := 0; err != nil && runtime.GOOS == "windows" && try < 200; try++ {
		time.Sleep(10 * time.Millisecond)
		err = os.Rename(f.Name(), file)
	}
	if err != nil {
		return err
	}
	return syncDir(filepath.Dir(file))
}

// syncDir makes a rename survive a power failure.
func syncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil // Windows can't sync a folder
	}
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	err = f.Sync()
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		err = nil // neither can some file systems, such as VirtualBox's shared folders
	}
	return errors.Join(err, f.Close())
}
