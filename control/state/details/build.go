package details

import (
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"slices"
	"strings"

	"suodi/control/protocol/clicks"
)

// visitor is a click's visitor while a part is built.
type visitor struct {
	group       uint64 // client << 32 | place
	hash, click uint32
}

// build returns a part with clicks of a day, at most maxRows. The same clicks give the same bytes.
func build(day clicks.Day, last []byte, rows []clicks.Row, t *clicks.RowTexts) []byte {
	var local [clicks.RowTables][]uint32 // numbers in the part, by those in t
	var used [clicks.RowTables][]string
	for table := range local {
		local[table], used[table] = sorted(rows, t.Names(table), table)
	}
	visitors, order := make([]visitor, len(rows)), make([]uint64, len(rows))
	for i := range rows {
		row := &rows[i]
		visitors[i] = visitor{uint64(local[clicks.ClientTable][row.Texts[clicks.ClientTable]])<<32 | uint64(local[clicks.PlaceTable][row.Texts[clicks.PlaceTable]]), row.Visitor, uint32(i)}
		minute := min(row.Minute, clicks.Hours*60-1)
		order[i] = (uint64(local[clicks.LinkTable][row.Texts[clicks.LinkTable]])<<minuteBits|uint64(minute))<<20 | uint64(i)
	}
	slices.SortFunc(visitors, func(a, b visitor) int {
		return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.hash, b.hash))
	})
	slices.Sort(order)

	numbers, hashes, groups, clients, places := make([]uint32, len(rows)), []uint32{}, []uint32{}, []uint32{}, []uint32{}
	for i, v := range visitors {
		begins := i == 0 || v.group != visitors[i-1].group
		if begins {
			groups, clients, places = append(groups, uint32(len(hashes))), append(clients, uint32(v.group>>32)), append(places, uint32(v.group))
		}
		if begins || v.hash != visitors[i-1].hash {
			hashes = append(hashes, v.hash)
		}
		numbers[v.click] = uint32(len(hashes) - 1)
	}
	all, links := make([]uint32, len(rows)), []uint32{}
	for i, place := range order {
		link := place >> (20 + minuteBits)
		if int(link) == len(links) {
			links = append(links, uint32(i))
		}
		all[i] = numbers[place&(1<<20-1)]<<minuteBits | uint32(place>>20&minuteMask)
	}
	domains, names := []uint32{}, []string{}
	for i, link := range used[clicks.LinkTable] {
		domain, slug, _ := strings.Cut(link, "\x00")
		if used[clicks.LinkTable][i] = slug; len(names) == 0 || names[len(names)-1] != domain {
			domains, names = append(domains, uint32(i)), append(names, domain)
		}
	}

	b := append(make([]byte, 0, headSize+11*len(rows)), magic...)
	b = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(b, version), 0), uint32(day))
	b = append(append(b, last...), make([]byte, headSize-len(b)-len(last))...)
	b = appendWidth(appendWidth(b, all, 32), hashes, 32)
	b = appendPacked(appendPacked(appendPacked(b, append(groups, uint32(len(hashes)))), clients), places)
	b = appendPacked(appendPacked(b, append(links, uint32(len(rows)))), append(domains, uint32(len(used[clicks.LinkTable]))))
	b = appendTexts(b, names)
	for table := range used {
		b = appendTexts(b, used[table])
	}
	for table := clicks.ReferrerTable; table < clicks.RowTables; table++ {
		b = appendColumn(b, rows, order, table, local[table])
	}
	binary.LittleEndian.PutUint32(b[12:], crc32.Checksum(b[16:], castagnoli))
	return b
}

// sorted returns the texts of a table that clicks have, in order, and their indexes there by their numbers.
func sorted(rows []clicks.Row, names []string, table int) (local []uint32, used []string) {
	local = make([]uint32, len(names))
	var numbers []uint32
	for i := range rows {
		if n := rows[i].Texts[table]; local[n] == 0 && (n != 0 || table < clicks.ReferrerTable) {
			local[n], numbers = 1, append(numbers, n)
		}
	}
	slices.SortFunc(numbers, func(a, b uint32) int { return strings.Compare(names[a], names[b]) })
	if table == clicks.ClientTable {
		slices.SortStableFunc(numbers, func(a, b uint32) int { return ofBots(names[a]) - ofBots(names[b]) })
	}
	for i, n := range numbers {
		local[n], used = uint32(i), append(used, names[n])
	}
	return local, used
}

func appendTexts(b []byte, all []string) []byte {
	ends, size := make([]uint32, len(all)), 0
	for i, text := range all {
		size += len(text)
		ends[i] = uint32(size)
	}
	b, data := appendSection(appendPacked(b, ends), size, 8)
	for _, text := range all {
		data = data[copy(data, text):]
	}
	return b
}

func appendColumn(b []byte, rows []clicks.Row, order []uint64, table int, local []uint32) []byte {
	values, ranks := []uint32{}, []uint32{}
	b, has := appendSection(b, len(rows), 1)
	for i, place := range order {
		if i%(64*rankedWords) == 0 {
			ranks = append(ranks, uint32(len(values)))
		}
		if n := rows[place&(1<<20-1)].Texts[table]; n != 0 {
			has[i>>3] |= 1 << (i & 7)
			values = append(values, local[n])
		}
	}
	return appendPacked(appendPacked(b, ranks), values)
}
