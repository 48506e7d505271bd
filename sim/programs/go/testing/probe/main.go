// Prints what the system does. The tests run it natively and in the simulation, and compare.
package main

import (
	"fmt"
	"os"
	"regexp"
)

var cases = map[string]func(){}

// Ports and temporary names differ between runs.
var varying = regexp.MustCompile(`(:|probe)\d{4,}`)

func show(what string, results ...any) {
	fmt.Print(varying.ReplaceAllString(what+": "+fmt.Sprintln(results...), "${1}N"))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func failure[T any](_ T, err error) error { return err }

func both[T any](value T, err error) string { return fmt.Sprint(value, " ", err) }

func main() { cases[os.Args[1]]() }
