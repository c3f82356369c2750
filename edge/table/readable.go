package table

import "os"

// CheckReadable reads a page of the segment that is not in memory, if there is one, and so waits for the disk as the
// look-up of a link on that page would. A page that cannot be read is damage, as it is for a look-up.
func (t *Table) CheckReadable() error {
	s, done := t.reading()
	defer done()
	if s.segment == nil {
		return nil
	}
	page, found := absentPage(s.segment.data)
	if !found {
		return nil
	}
	if err := t.config.Step("read segment"); err != nil {
		return err
	}
	_, err := s.segment.file.ReadAt(make([]byte, 1), int64(page)*int64(os.Getpagesize()))
	if err != nil {
		t.damaged(s.segment, damage("cannot read it: %v", err))
	}
	return err
}
