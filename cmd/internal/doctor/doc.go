// Package doctor checks what the promises rely on: configuration, schema, rights, durability and running hosts. Each
// check prints one line, with a remedy if it fails. A warning does not change the exit code.
package doctor
