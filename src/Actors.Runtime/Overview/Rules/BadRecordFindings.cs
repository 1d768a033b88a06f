using Actors.Attempts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Overview;

/// <summary>Describes a record that a silo cannot read or write.</summary>
internal static class BadRecordFindings
{
    private const string Repair = "Fix the cause, or copy the row from a backup.";
    private const string SagaPurge = "actors saga purge --reason unreadable";
    private const string EntityPurge = "actors entity purge --reason unreadable";

    internal static Finding Of(StoredRecord row, string cause)
    {
        var (subject, removal) = Describe(row);
        var advice = removal is null ? Repair : $"{Repair} To give the record up: {removal}";
        var summary = $"The record {row.Key.Kind}/{row.Key.Key} is skipped";
        return new Finding(FindingCode.BadRecord, subject, summary, advice) { Detail = cause };
    }

    /// <summary>Returns what a row is, and the command that removes it, if there is one.</summary>
    private static (FindingSubject Subject, string? Removal) Describe(StoredRecord row)
    {
        var (kind, id) = (row.Key.Kind, row.Key.Key);
        var name = kind[(kind.IndexOf('/', StringComparison.Ordinal) + 1)..];
        if (WorkRows.IsJob(row))
        {
            var command = JobStandIn.Of(row).IsFinal ? SagaPurge : "actors job cancel";
            return (new FindingSubject(SubjectKind.Job, name, id), Shell.Command(command, name, id));
        }

        if (kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal))
        {
            return (new FindingSubject(SubjectKind.Saga, name, id), Shell.Command(SagaPurge, name, id));
        }

        if (kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal))
        {
            return (new FindingSubject(SubjectKind.Entity, name, id), Shell.Command(EntityPurge, name, id));
        }

        return kind switch
        {
            GrainTypes.Schedule => (new FindingSubject(SubjectKind.Schedule, id), Shell.Command("actors schedule delete", id)),
            GrainTypes.Subscription => (new FindingSubject(SubjectKind.Subscription, id), Shell.Command("actors subscription delete", id)),
            GrainTypes.JobClass => (new FindingSubject(SubjectKind.Job, id), Shell.Command("actors job resume", id)),
            _ => (StoreFindings.Subject, null),
        };
    }
}
