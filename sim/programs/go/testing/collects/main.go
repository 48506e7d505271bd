// It starts the garbage collector, and exits.
package main

import "os"

var kept []byte

func main() {
	kept = make([]byte, 5<<20)
	os.Stdout.WriteString("say collected\n")
}
