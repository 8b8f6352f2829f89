//go:build !windows

package session

// systemLocale returns "". Outside Windows, the locale comes only from environment variables such as LANG.
func systemLocale() string { return "" }
