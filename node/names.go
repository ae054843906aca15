package node

// These names have moved to subpackages. The aliases let existing programs continue to compile.

import (
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
)

const (
	// Deprecated: Use [api.DefaultMaxRequests].
	DefaultMaxRequests = api.DefaultMaxRequests
	// Deprecated: Use [cluster.AskGovernor].
	AskGovernor = cluster.AskGovernor
	// Deprecated: Use [cluster.AskKey].
	AskKey = cluster.AskKey
	// Deprecated: Use [cluster.AskMember].
	AskMember = cluster.AskMember
	// Deprecated: Use [cluster.AskNode].
	AskNode = cluster.AskNode
	// Deprecated: Use [client.MaxFleet].
	MaxFleet = client.MaxFleet
	// Deprecated: Use [cluster.MaxRequest].
	MaxRequest = cluster.MaxRequest
	// Deprecated: Use [client.Version].
	Version = client.Version
)

type (
	// Deprecated: Use [datadir.AuditOptions].
	AuditOptions = datadir.AuditOptions
	// Deprecated: Use [datadir.AuditReport].
	AuditReport = datadir.AuditReport
	// Deprecated: Use [datadir.BackupOptions].
	BackupOptions = datadir.BackupOptions
	// Deprecated: Use [client.CasesAnswer].
	CasesAnswer = client.CasesAnswer
	// Deprecated: Use [client.CheckAnswer].
	CheckAnswer = client.CheckAnswer
	// Deprecated: Use [datadir.CheckOptions].
	CheckOptions = datadir.CheckOptions
	// Deprecated: Use [datadir.CheckReport].
	CheckReport = datadir.CheckReport
	// Deprecated: Use [client.CheckedRecord].
	CheckedRecord = client.CheckedRecord
	// Deprecated: Use [client.Client].
	Client = client.Client
	// Deprecated: Use [cluster.Cluster].
	Cluster = cluster.Cluster
	// Deprecated: Use [datadir.Damage].
	Damage = datadir.Damage
	// Deprecated: Use [client.DialFunc].
	DialFunc = client.DialFunc
	// Deprecated: Use [client.Disk].
	Disk = client.Disk
	// Deprecated: Use [client.ErrorBody].
	ErrorBody = client.ErrorBody
	// Deprecated: Use [client.FleetRequest].
	FleetRequest = client.FleetRequest
	// Deprecated: Use [client.FleetVehicle].
	FleetVehicle = client.FleetVehicle
	// Deprecated: Use [cluster.Founding].
	Founding = cluster.Founding
	// Deprecated: Use [client.GovernanceAnswer].
	GovernanceAnswer = client.GovernanceAnswer
	// Deprecated: Use [client.GovernorAnswer].
	GovernorAnswer = client.GovernorAnswer
	// Deprecated: Use [cluster.Governs].
	Governs = cluster.Governs
	// Deprecated: Use [client.GrantsAnswer].
	GrantsAnswer = client.GrantsAnswer
	// Deprecated: Use [client.HistoryAnswer].
	HistoryAnswer = client.HistoryAnswer
	// Deprecated: Use [client.HistoryEntry].
	HistoryEntry = client.HistoryEntry
	// Deprecated: Use [client.KeyAnswer].
	KeyAnswer = client.KeyAnswer
	// Deprecated: Use [cluster.KeySource].
	KeySource = cluster.KeySource
	// Deprecated: Use [client.KnownAnswer].
	KnownAnswer = client.KnownAnswer
	// Deprecated: Use [datadir.Manifest].
	Manifest = datadir.Manifest
	// Deprecated: Use [datadir.ManifestFile].
	ManifestFile = datadir.ManifestFile
	// Deprecated: Use [client.MeaningAnswer].
	MeaningAnswer = client.MeaningAnswer
	// Deprecated: Use [client.MemberAnswer].
	MemberAnswer = client.MemberAnswer
	// Deprecated: Use [cluster.MemberConfig].
	MemberConfig = cluster.MemberConfig
	// Deprecated: Use [client.NodeAnswer].
	NodeAnswer = client.NodeAnswer
	// Deprecated: Use [cluster.NodeConfig].
	NodeConfig = cluster.NodeConfig
	// Deprecated: Use [client.NoticeHistory].
	NoticeHistory = client.NoticeHistory
	// Deprecated: Use [client.PeerStatus].
	PeerStatus = client.PeerStatus
	// Deprecated: Use [datadir.RebuildReport].
	RebuildReport = datadir.RebuildReport
	// Deprecated: Use [client.RecordAnswer].
	RecordAnswer = client.RecordAnswer
	// Deprecated: Use [datadir.RecoverOptions].
	RecoverOptions = datadir.RecoverOptions
	// Deprecated: Use [datadir.RecoverReport].
	RecoverReport = datadir.RecoverReport
	// Deprecated: Use [client.Refusal].
	Refusal = client.Refusal
	// Deprecated: Use [cluster.Request].
	Request = cluster.Request
	// Deprecated: Use [cluster.RequestKey].
	RequestKey = cluster.RequestKey
	// Deprecated: Use [datadir.RestoreOptions].
	RestoreOptions = datadir.RestoreOptions
	// Deprecated: Use [client.Sighting].
	Sighting = client.Sighting
	// Deprecated: Use [client.Silence].
	Silence = client.Silence
	// Deprecated: Use [client.Status].
	Status = client.Status
	// Deprecated: Use [client.SubmitAnswer].
	SubmitAnswer = client.SubmitAnswer
	// Deprecated: Use [datadir.Survivor].
	Survivor = datadir.Survivor
	// Deprecated: Use [client.SuspendedAnswer].
	SuspendedAnswer = client.SuspendedAnswer
	// Deprecated: Use [client.VehicleGrant].
	VehicleGrant = client.VehicleGrant
	// Deprecated: Use [client.VotesAnswer].
	VotesAnswer = client.VotesAnswer
	// Deprecated: Use [client.Warning].
	Warning = client.Warning
)

var (
	// Deprecated: Use [api.CheckTimes].
	CheckTimes = api.CheckTimes
	// Deprecated: Use [api.HTTPStatus].
	HTTPStatus = api.HTTPStatus
	// Deprecated: Use [datadir.Advice].
	Advice = datadir.Advice
	// Deprecated: Use [datadir.Audit].
	Audit = datadir.Audit
	// Deprecated: Use [datadir.Backup].
	Backup = datadir.Backup
	// Deprecated: Use [cluster.CalendarID].
	CalendarID = cluster.CalendarID
	// Deprecated: Use [datadir.Check].
	Check = datadir.Check
	// Deprecated: Use [datadir.ClearDamage].
	ClearDamage = datadir.ClearDamage
	// Deprecated: Use [client.EntriesOf].
	EntriesOf = client.EntriesOf
	// Deprecated: Use [cluster.Found].
	Found = cluster.Found
	// Deprecated: Use [cluster.Founded].
	Founded = cluster.Founded
	// Deprecated: Use [cluster.Genesis].
	Genesis = cluster.Genesis
	// Deprecated: Use [client.HistoryPath].
	HistoryPath = client.HistoryPath
	// Deprecated: Use [cluster.KeyAt].
	KeyAt = cluster.KeyAt
	// Deprecated: Use [cluster.LoadCluster].
	LoadCluster = cluster.LoadCluster
	// Deprecated: Use [client.NewClient].
	NewClient = client.NewClient
	// Deprecated: Use [cluster.NewFounding].
	NewFounding = cluster.NewFounding
	// Deprecated: Use [cluster.NewRequest].
	NewRequest = cluster.NewRequest
	// Deprecated: Use [cluster.ParseCluster].
	ParseCluster = cluster.ParseCluster
	// Deprecated: Use [cluster.ParseFounding].
	ParseFounding = cluster.ParseFounding
	// Deprecated: Use [datadir.ParseManifest].
	ParseManifest = datadir.ParseManifest
	// Deprecated: Use [cluster.ParseRequest].
	ParseRequest = cluster.ParseRequest
	// Deprecated: Use [cluster.Possess].
	Possess = cluster.Possess
	// Deprecated: Use [cluster.ReadFounding].
	ReadFounding = cluster.ReadFounding
	// Deprecated: Use [datadir.ReadManifest].
	ReadManifest = datadir.ReadManifest
	// Deprecated: Use [datadir.ReadSurvivor].
	ReadSurvivor = datadir.ReadSurvivor
	// Deprecated: Use [datadir.Rebuild].
	Rebuild = datadir.Rebuild
	// Deprecated: Use [datadir.Recover].
	Recover = datadir.Recover
	// Deprecated: Use [cluster.RequestKeyName].
	RequestKeyName = cluster.RequestKeyName
	// Deprecated: Use [datadir.Restore].
	Restore = datadir.Restore
	// Deprecated: Use [cluster.SplitAddress].
	SplitAddress = cluster.SplitAddress
	// Deprecated: Use [cluster.ValidID].
	ValidID = cluster.ValidID
)
