//go:build !windows

package cli

// systemLocale returns "", because the environment has the locale on this system.
func systemLocale() string { return "" }
