package limits

// IsExtraPackage reports whether a standard package is one that third-party modules may import, although the student's
// code may not. In the sandbox, these packages can reach neither the operating system nor a real network. Package
// submission and the website's toolchain must agree on that, to compile the same files of a module.
func IsExtraPackage(path string) bool {
	return path == "go/token" || path == "log/syslog" || path == "net" || path == "syscall"
}
