package node

import "golang.org/x/sys/windows"

// Room returns the space available to this user and the total size of the file system at path, in bytes.
func Room(path string) (free, size uint64, err error) {
	p, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return 0, 0, err
	}
	err = windows.GetDiskFreeSpaceEx(p, &free, &size, nil)
	return free, size, err
}
