package main

import "os"

func save(name, text string) error {
	return os.WriteFile(name, []byte(text), 0o644)
}
