// Sells tickets. Each box office keeps its last number in a file.
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"time"
)

func main() {
	office, _ := os.Hostname()
	text, _ := os.ReadFile("last-ticket")
	last, _ := strconv.Atoi(string(text))
	for range time.Tick(time.Second) {
		last++
		if err := save("last-ticket", strconv.Itoa(last)); err != nil {
			log.Fatal(err)
		}
		fmt.Printf("say issued %s/%d\n", office, last)
	}
}
