// Package branding stores how the host presents itself: its trading name, logo, colour, telephone number and opening
// hours. All of these are public, because the sign-in page shows them.
//
// Any colour is accepted. The pages use shades of it that meet WCAG 2.2 AA in both themes. A logo is decoded and
// encoded again at a small size, so the desk never serves the uploaded bytes.
package branding
