//go:build !windows

package cli

// systemLocale returns "". Outside Windows, the locale comes only from environment variables such as LANG.
func systemLocale() string { return "" }
