package diagnosis

// valuesDiffer detects nothing. Stored results can name it, and need its title.
var valuesDiffer = &rule{name: "values-differ", title: titleValuesDiffer}
