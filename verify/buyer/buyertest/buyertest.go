// Package buyertest provides signed proof files and their expected verdicts, for testing code that displays a
// verdict. The cars and members are invented. TestBuyersFiles in package verify generates the files.
package buyertest

import (
	"bytes"
	"embed"
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

//go:embed testdata
var files embed.FS

func file(name string) []byte {
	data, err := files.ReadFile("testdata/" + name)
	if err != nil {
		panic(err)
	}
	return data
}

// Policy returns the trust policy for all the files.
func Policy() string { return string(file("trust.policy")) }

// Case is a buyer's input and the expected verdict.
type Case struct {
	Name     string
	File     []byte
	VIN      string // as entered by the buyer; may be empty
	Now      time.Time
	State    buyer.State
	Sentence string
}

// Options returns the options for verifying the case's file.
func (c *Case) Options() verify.Options {
	p, err := verify.ParsePolicy([]byte(Policy()))
	if err != nil {
		panic(err)
	}
	opt := verify.Options{Policy: p, Now: c.Now}
	if c.VIN != "" {
		opt.Subject = "vehicle/" + c.VIN
	}
	return opt
}

const (
	corvo  = "VAVCRV7G9KT004217" // grey, 2019
	van    = "VAVPRT4B2RT001176" // white, 2024
	green  = "VAVCRV7G5JT002648"
	silver = "VAVCRV7G1JT003301" // flood damage
	blue   = "VAVCRV7G8HT009035" // odometer rolled back
	fresh  = "VAVCRV7G6TT005512" // newly delivered
)

// Cases returns examples of every verdict. Each call returns a new copy.
func Cases() []Case {
	day := func(month time.Month, day int) time.Time { return time.Date(2026, month, day, 17, 4, 0, 0, time.UTC) }
	today := day(time.December, 18)
	clean := file("clean.mileproof")
	return []Case{
		{"clean", clean, corvo, today, buyer.Yes, "Yes, if the dashboard shows 84,210 km or more."},
		{"typing error", file("typing.mileproof"), van, today, buyer.Careful, "One reading was probably entered incorrectly."},
		{"disputed", file("disputed.mileproof"), green, today, buyer.Careful, "The last reading is disputed."},
		{"old", file("old.mileproof"), corvo, today, buyer.Careful, "This file is 18 months old."},
		{"left out", file("left_out.mileproof"), corvo, today, buyer.Careful, "3 records were left out."},
		{"wrecked", file("wrecked.mileproof"), silver, today, buyer.Careful, "An insurer wrote this car off as a total loss on 21 November 2022."},
		{"one reading", file("new.mileproof"), fresh, today, buyer.Careful, "Its mileage was read on one day only, so there is nothing to compare it with."},
		{"no VIN typed", clean, "", today, buyer.Careful, "Is this the file of your car? Its VIN is " + corvo + "."},
		{"fell", file("fell.mileproof"), blue, day(time.December, 2), buyer.No, "It fell by 57,530 km between 12 February 2024 and 20 March 2025."},
		{"fell and disputed", file("fell_disputed.mileproof"), blue, today, buyer.No, "It fell by 57,530 km between 12 February 2024 and 20 March 2025."},
		{"turned back", file("turned_back.mileproof"), blue, day(13, 21), buyer.No, "An arbitrator found that the odometer was wound back."},
		{"turned back and read again", file("read_again.mileproof"), blue, day(15, 19), buyer.No, "An arbitrator found that the odometer was wound back."},
		{"another car", clean, blue, today, buyer.CantSay, "This file is about another car."},
		{"changed", changed(clean), corvo, today, buyer.CantSay, "This file was changed after it was made."},
		{"cut off", clean[:len(clean)/2], corvo, today, buyer.CantSay, "The end of this file is missing."},
		{"photo", []byte("\xff\xd8\xff\xe0\x00\x10JFIF\x00\x01"), corvo, today, buyer.CantSay, "This is a photo, not the car's file."},
		{"PDF", []byte("%PDF-1.7\n%\xe2\xe3\xcf\xd3\n"), corvo, today, buyer.CantSay, "This is a PDF, not the car's file."},
	}
}

// changed forges a file by lowering its latest reading.
func changed(data []byte) []byte {
	return bytes.Replace(data, []byte(`\"value\":84210`), []byte(`\"value\":64210`), 1)
}

// Named returns the case with the given name. It panics if there is no such case.
func Named(name string) *Case {
	for _, c := range Cases() {
		if c.Name == name {
			return &c
		}
	}
	panic("buyertest: no case named " + name)
}
