// Reports a false Always as the SDK of Antithesis does.
package main

import "os"

func main() {
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	file, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), flags, 0o644)
	if err != nil {
		panic(err)
	}
	file.WriteString(`{"antithesis_assert":{"hit":true,"condition":false,"display_type":"Always","message":"holds"}}` + "\n")
}
