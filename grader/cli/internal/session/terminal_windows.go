package session

import "golang.org/x/sys/windows"

// systemLocale returns the user's display language, such as zh-CN. Windows doesn't set LANG.
func systemLocale() string {
	languages, _ := windows.GetUserPreferredUILanguages(windows.MUI_LANGUAGE_NAME)
	return append(languages, "")[0]
}
