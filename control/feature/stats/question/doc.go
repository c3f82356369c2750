// Package question decides which clicks somebody asks about, and which of these they may see: it turns a Filter, with
// its tags, campaigns and dates, into the subjects and days that package report adds up. It must not know HTTP.
//
// Asker.Ask makes a Question. Before its clicks are counted, Question.AddLinks finds the links that it selects.
package question
