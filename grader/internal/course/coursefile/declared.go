package coursefile

// This file reads the declarations of the settings. A setting is a struct field with a tag such as
//
//	Drop []string `toml:"drop" kind:"tests"`
//
// A field that is a struct is a table. The kind "tests" marks a list of patterns for parts and tests, whose names are
// then translated, validated and checked for an effect.

import (
	"reflect"
	"strings"
)

// A TestList is a setting of the kind "tests".
type TestList struct {
	Key      string // such as "tests.drop"
	Patterns *[]string
}

// TestLists returns the settings of the kind "tests" in the struct that `table` points to, and in its tables.
func TestLists(table any) (all []TestList) {
	for field, value := range reflect.ValueOf(table).Elem().Fields() {
		switch key := keyOf(field); {
		case field.Tag.Get("kind") == "tests":
			all = append(all, TestList{key, value.Addr().Interface().(*[]string)})
		case key != "" && field.Type.Kind() == reflect.Struct:
			for _, list := range TestLists(value.Addr().Interface()) {
				all = append(all, TestList{key + "." + list.Key, list.Patterns})
			}
		}
	}
	return all
}

// SiblingKeys lists the valid settings in the table of an unknown key. For the key {"late", "typo"}, it lists those of
// [late]. t is the struct that declares the settings.
func SiblingKeys(t reflect.Type, key []string) string {
	var keys []string
	for field := range t.Fields() {
		name, table := keyOf(field), field.Type
		hasNamedTables := table.Kind() == reflect.Map && table.Elem().Kind() == reflect.Pointer
		if hasNamedTables {
			table = table.Elem().Elem()
		}

		switch {
		case name == "":
		case len(key) > 1 && strings.EqualFold(name, key[0]) && table.Kind() == reflect.Struct:
			return SiblingKeys(table, nil)
		case hasNamedTables:
			keys = append(keys, "["+name+".NAME]")
		case key != nil && isTable(table):
			keys = append(keys, "["+name+"]")
		default:
			keys = append(keys, name)
		}
	}
	return strings.Join(keys, ", ")
}

// keyOf returns the key of a field, or "" if the field is not a setting.
func keyOf(field reflect.StructField) string { return strings.TrimPrefix(field.Tag.Get("toml"), "-") }
