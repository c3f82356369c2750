package customers

import (
	"cmp"
	"context"
	"maps"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/audience"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxLikes is how many tags are shown of a customer.
const maxLikes = 3

// The values of the parameter moved.
const (
	movedRisen   = "risen"
	movedLeaving = "leaving"
)

type listCustomersInput struct {
	CustomerDomain
	Tier   string `query:"tier" enum:"key,high,potential,lost" doc:"Only customers in this tier."`
	Link   string `query:"link" maxLength:"2300" doc:"Short link, such as go.example.com/spring: each customer is returned with their own link to it. If it is a live code that requires passes, their link includes a pass that is valid for a week."`
	Moved  string `query:"moved" enum:"risen,leaving" doc:"risen: only customers who have moved to a better tier this month. leaving: only customers who will count as lost within a week."`
	Cursor uint32 `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"10000" doc:"Maximum number of customers per page."`
}

type customerBody struct {
	Customer string   `json:"customer" doc:"Your id for the customer."`
	Also     []string `json:"also,omitempty" doc:"Other ids of the same person."`
	Tier     string   `json:"tier" enum:"key,high,potential,lost"`
	Before   string   `json:"before" enum:"none,key,high,potential,lost" doc:"Tier at the beginning of the month; none: the customer was not yet known."`
	Orders   uint32   `json:"orders" doc:"Confirmed orders in the last year."`
	Value    float64  `json:"value"`
	Brought  uint16   `json:"brought" doc:"Orders by others who came through this customer's own link."`
	Last     string   `json:"last" doc:"Day of the last order or visit."`
	DaysLeft int      `json:"days_left" doc:"Days until the customer counts as lost, unless they come back."`
	Likes    []string `json:"likes" doc:"Tags of the links that they have opened, most frequent first."`
	URL      string   `json:"url,omitempty" doc:"The customer's own link; only if the request has the link parameter."`
}

type listCustomersOutput struct {
	Body struct {
		Customers  []customerBody `json:"customers" doc:"In the order in which they were added."`
		NextCursor uint32         `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

func (s *Service) registerCustomerList(to *endpoint.Operations) {
	list := endpoint.Operation("list-customers", "GET /v1/customers", "customers", "List the customers in a tier")
	endpoint.Register(to, list, s.listCustomers)
}

func (s *Service) listCustomers(ctx context.Context, in *listCustomersInput) (*listCustomersOutput, error) {
	all, place, err := s.customersOf(ctx, in.CustomerDomain)
	if err != nil {
		return nil, err
	}
	var links *ownLinks
	if in.Link != "" {
		links, err = s.ownLinksTo(ctx, place.Domain, in.Link)
		if err != nil {
			return nil, err
		}
	}
	out := &listCustomersOutput{}
	var page []*audience.Person
	for i := range all.People {
		person := &all.People[i]
		if person.Place != place || !in.selects(person) {
			continue
		}
		if len(page) == in.Limit {
			out.Body.NextCursor = page[len(page)-1].Number
			break
		}
		page = append(page, person)
	}
	out.Body.Customers, err = endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]customerBody, error) {
		return showCustomers(r, page, links)
	})
	return out, err
}

// selects reports whether a customer of the right domain belongs to the page, or to a later one.
func (in *listCustomersInput) selects(person *audience.Person) bool {
	tier := person.Now.Tier
	switch {
	case person.Number <= in.Cursor, tier == audience.None, in.Tier != "" && in.Tier != tier.String():
		return false
	case in.Moved == movedRisen:
		return person.Risen()
	case in.Moved == movedLeaving:
		return person.Leaving()
	default:
		return true
	}
}

// showCustomers reads a page of customers on all processors. It leaves out those who have been merged or forgotten
// since they were sorted. Without links, customers get no URL.
func showCustomers(r raftstore.Reader, page []*audience.Person, links *ownLinks) ([]customerBody, error) {
	bodies := make([]customerBody, len(page))
	parts := runtime.GOMAXPROCS(0)
	var readers errgroup.Group
	for part := range parts {
		from := part * len(page) / parts
		to := (part + 1) * len(page) / parts
		readers.Go(func() error { return fillCustomers(r, bodies[from:to], page[from:to], links) })
	}
	if err := readers.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(bodies, func(body customerBody) bool { return body.Customer == "" }), nil
}

// fillCustomers sets the bodies of those people who still have an id.
func fillCustomers(r raftstore.Reader, bodies []customerBody, people []*audience.Person, links *ownLinks) error {
	numbers := make([]uint32, len(people))
	for i, person := range people {
		numbers[i] = person.Number
	}
	tags := linkTags{}
	return state.CustomersOf(r, numbers, func(i int, customer *statepb.Customer) error {
		ids := customer.GetIds()
		if len(ids) == 0 {
			return nil
		}
		likes, err := tags.likedBy(r, customer)
		if err != nil {
			return err
		}
		person := people[i]
		bodies[i] = customerBody{
			Customer: ids[0],
			Also:     ids[1:],
			Tier:     person.Now.Tier.String(),
			Before:   person.Before.Tier.String(),
			Orders:   person.Now.Orders,
			Value:    float64(person.Now.Value) / sales.Scale,
			Brought:  person.Now.Brought,
			Last:     clicks.Day(person.Now.Last).String(),
			DaysLeft: person.DaysLeft,
			Likes:    likes,
		}
		if links != nil {
			bodies[i].URL = links.urlOf(person.Number)
		}
		return nil
	})
}

// linkTags has the tags of the links that have been read: many customers open the same ones.
type linkTags map[link.Key][]string

func (t linkTags) of(r raftstore.Reader, key link.Key) ([]string, error) {
	if tags, known := t[key]; known {
		return tags, nil
	}
	found, err := state.GetLink(r, key)
	if err != nil {
		return nil, err
	}
	t[key] = nil
	if found != nil {
		t[key] = found.Tags
	}
	return t[key], nil
}

// likedBy returns the most frequent tags of the links that a customer has opened.
func (t linkTags) likedBy(r raftstore.Reader, customer *statepb.Customer) ([]string, error) {
	count := map[string]int{}
	for _, click := range append(customer.GetOpened(), customer.GetClick()) {
		origin, err := clicks.ParseOrigin(click)
		if err != nil {
			continue // The customer has no last click, or a newer program wrote it.
		}
		tags, err := t.of(r, origin.Link)
		if err != nil {
			return nil, err
		}
		for _, tag := range tags {
			count[tag]++
		}
	}
	likes := slices.SortedFunc(maps.Keys(count), func(a, b string) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b))
	})
	return append([]string{}, likes[:min(maxLikes, len(likes))]...), nil
}
