package answer_test

import (
	"sync"
	"testing"

	"suodi/edge/answer"
)

// Concurrent requests for a group's code draw it once.
func TestCodeIsDrawnOnce(t *testing.T) {
	t.Parallel()
	var codes answer.Codes
	pictures := make([][]byte, 16)
	var asking sync.WaitGroup
	for i := range pictures {
		asking.Go(func() {
			var err error
			if pictures[i], err = codes.Picture("https://weixin.qq.com/g/one"); err != nil {
				t.Error(err)
			}
		})
	}
	asking.Wait()
	for _, picture := range pictures {
		if len(picture) == 0 || &picture[0] != &pictures[0][0] {
			t.Fatal("the code is drawn again")
		}
	}
}
