using System.Globalization;
using Actors.Hosting;
using Actors.Upgrades;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>Reads and writes what a file knows about its store. See src/Actors.Storage/Recovery/README.md.</summary>
internal static class SqliteMeta
{
    internal static DatabaseFacts Inspect(SqliteSession session, string path)
    {
        if (SqliteSchema.ReadVersion(session, path) == 0) return new DatabaseFacts(path);
        var isUsed = session.Scalar("select 1 where exists (select 1 from record) or exists (select 1 from slot_floor)") is not null;
        return new DatabaseFacts(path, Get(session, "id"), Get(session, "slots"), Get(session, MetaKeys.Members), isUsed);
    }

    internal static DatabaseEpoch Epoch(SqliteSession session)
        => DatabaseEpoch.Parse(Get(session, MetaKeys.Epoch), Get(session, MetaKeys.Hold));

    internal static DatabaseReport Report(SqliteSession session, DateTimeOffset now)
    {
        var lastEvent = (long?)session.Scalar("select at from event order by position desc limit 1");
        var lastEventAt = lastEvent is { } micros ? SqliteValues.Instant(micros) : (DateTimeOffset?)null;
        return new DatabaseReport(Epoch(session), now, lastEventAt, DatabaseReport.ParseTime(Get(session, MetaKeys.BackupAt)))
        {
            Meta = session.Rows("select key, value from meta", row => (row.GetString(0), row.GetString(1))).ToDictionary(),
        };
    }

    internal static long HighestVersion(SqliteSession session) => (long)session.Scalar(
        "select max(coalesce((select max(version) from record), 0), coalesce((select max(floor) from slot_floor), 0))")!;

    /// <summary>Recovers and pauses a file that has the mark of a backup. Returns its epoch.</summary>
    /// <exception cref="ActorsSetupException">The clock is behind the data.</exception>
    internal static DatabaseEpoch RecoverIfRestored(SqliteSession session, string place, DateTimeOffset now)
    {
        if (Get(session, MetaKeys.Restored) is null) return Epoch(session);
        var report = Report(session, now);
        var fault = Epochs.ExplainClock(place, now, report.Epoch.Number, report.LastEventAt);
        if (fault is not null) throw new ActorsSetupException(fault) { IsTransient = true };
        return Recover(session, Epochs.At(now), hold: null, pauses: true);
    }

    internal static DatabaseEpoch Recover(SqliteSession session, long epoch, TimeSpan? hold, bool pauses) => session.Transaction(() =>
    {
        var found = Epoch(session);
        if (found.Number >= epoch) return found;
        var next = found.Next(epoch, hold, pauses);
        SqliteSchema.SetMeta(session, MetaKeys.Epoch, epoch.ToString(CultureInfo.InvariantCulture));
        SqliteSchema.SetMeta(session, MetaKeys.Hold, next.HoldText);
        Remove(session, MetaKeys.Restored);
        return next;
    });

    internal static DatabaseEpoch EndHold(SqliteSession session, long epoch) => session.Transaction(() =>
    {
        if (Epoch(session) is { IsPaused: false } found && found.Number == epoch) Remove(session, MetaKeys.Hold);
        return Epoch(session);
    });

    internal static DatabaseEpoch Resume(SqliteSession session, long epoch) => session.Transaction(() =>
    {
        var found = Epoch(session);
        if (!found.IsPaused || found.Number != epoch) return found;
        var resumed = found with { IsPaused = false };
        SqliteSchema.SetMeta(session, MetaKeys.Hold, resumed.HoldText);
        return resumed;
    });

    internal static IReadOnlyList<DueGroup> CountDue(SqliteSession session, DateTimeOffset now)
    {
        var query = DueGroup.Query(
            $"""
            (select kind, key, status, coalesce({LegacyQueueTags.TimeInSqlite}, min(due_at, ready_at), due_at) as due_at
            from record where due_at is not null
            union all
            select kind, key, status, ready_at from record where ready_at is not null and due_at is null) r
            where r.due_at <= $1
            """);
        return DueGroup.Of(session.Rows(query, row => (DueRecordOf(row), row.GetString(3), row.GetInt64(4)), SqliteValues.Micros(now)));

        static DueRecord DueRecordOf(SqliteDataReader row)
            => new(RecordKey.Create(row.GetString(0), row.GetString(1)), SqliteValues.Instant(row.GetInt64(2)));
    }

    internal static int Join(SqliteSession session, string members)
        => session.Transaction(() => session.Execute("insert or ignore into meta values ($1, $2)", MetaKeys.Members, members));

    private static string? Get(SqliteSession session, string key) => SqliteSchema.Meta(session, key);

    private static void Remove(SqliteSession session, string key) => session.Execute("delete from meta where key = $1", key);
}
