// Package forkwatch follows the checkpoints of every node of a log, and detects a fork. It implements
// `milepost monitor`, and uses only public endpoints.
//
// A fork is reported only with [Evidence]: two checkpoints that each have a quorum's signatures, and that provably
// describe different trees. Every other failure is a [Status] of one node. A node that lacks a quorum's keys can
// therefore misreport its own status, but cannot cause a fork alarm.
//
// Every response has a size limit and a deadline. The state directory holds at most two checkpoints and one evidence
// file per node, plus the latest checkpoint and the governance history. It is synced before a round is reported, and
// must be protected like the trust policy.
//
// The package compares the views that nodes show to this monitor, and the checkpoints that the policy's outside
// witnesses publish. A witness's conflicting checkpoint is an alarm but not proof of a fork, because it needs no quorum.
// The package checks neither records nor the index of histories.
package forkwatch
