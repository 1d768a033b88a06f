using System.Data.Common;
using System.Globalization;
using Actors.Hosting;
using Actors.Storage.Backups;
using Actors.Storage.Import;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Storage.Postgres.Import;
using Actors.Storage.Sqlite.Import;
using Microsoft.Data.Sqlite;

namespace Actors.Cli.Store.Import;

/// <summary>Moves a store from a SQLite file into an empty PostgreSQL database. README.md says why this order is safe.</summary>
internal sealed class StoreImport
{
    private const int RowsPerReport = 1000;
    private const string RunAgain = "The import is not finished, and the file may be retired. Run this command again.";

    private readonly ImportSource _source;
    private readonly IProgress<StoreProgress> _progress;
    private readonly CancellationToken _cancellationToken;
    private bool _mayBeRetired;

    private StoreImport(ImportSource source, IProgress<StoreProgress> progress, CancellationToken cancellationToken)
        => (_source, _progress, _cancellationToken) = (source, progress, cancellationToken);

    /// <exception cref="StoreTaskException">The import was refused, or has failed.</exception>
    internal static async Task<ImportResult> RunAsync(
        string path, PostgresStorageOptions database, IProgress<StoreProgress> progress, CancellationToken cancellationToken)
    {
        StoreImport? import = null;
        try
        {
            using var source = ImportSource.Open(path);
            import = new StoreImport(source, progress, cancellationToken);
            progress.Report(new StoreProgress("Checking the database"));
            await import.RunAsync(database);
            var place = source.Retirement!.Place;
            return new ImportResult(
                place, source.Count(ImportTable.Records), source.Count(ImportTable.Receipts), source.Count(ImportTable.Events));
        }
        catch (Exception exception) when (exception is StoreTaskException or DbException)
        {
            var fault = (exception as StoreTaskException)?.Fault ?? StoreTaskFault.Failed;
            var message = exception is SqliteException sqlite ? Explain(path, sqlite) : exception.Message;
            if (import is { _mayBeRetired: true }) message += $"\n{RunAgain}";
            throw new StoreTaskException(fault, message, exception);
        }
    }

    private async Task RunAsync(PostgresStorageOptions database)
    {
        // A refused import marks nothing. The mark needs a commit of its own, so the import checks again afterwards.
        await ImportTarget.RunAsync(database, CheckAsync, _cancellationToken);
        using var link = PostgresLink.Open(database.ConnectionString);
        var mark = new TargetMark(link);
        var isMarked = mark.TrySet(Unfinished.Import);
        var wasRetired = _source.Retirement is not null;
        try
        {
            await ImportTarget.RunAsync(database, RunAsync, _cancellationToken);
        }
        catch (Exception fault) when (isMarked && !wasRetired && !_mayBeRetired && IsRefusal(fault))
        {
            mark.Remove();
            throw;
        }
    }

    /// <summary>Whether the import has failed with the database still there. After an outage, it is to be repeated.</summary>
    private static bool IsRefusal(Exception fault)
        => fault is StoreTaskException { Fault: not StoreTaskFault.Unavailable } or SqliteException or ActorsSetupException;

    private async Task CheckAsync(ImportTarget target)
    {
        var found = await target.InspectAsync(_cancellationToken);
        if (!HasImport(found)) Check(target, found, _source.Retirement);
    }

    private bool HasImport(TargetState found) => _source.Retirement is { } retirement && retirement.ImportId == found.ImportId;

    private async Task RunAsync(ImportTarget target)
    {
        var found = await target.InspectAsync(_cancellationToken);
        var retirement = _source.Retirement;
        if (retirement is null || !HasImport(found))
        {
            Check(target, found, retirement);
            retirement = await CopyAsync(target, found);
        }
        else
        {
            _progress.Report(new StoreProgress("The database already has this import"));
        }

        _progress.Report(new StoreProgress("Finishing"));
        if (!retirement.IsComplete) _source.Retire(retirement with { IsComplete = true });
    }

    private void Check(ImportTarget target, TargetState found, Retirement? retirement)
    {
        if (retirement is { IsComplete: true })
        {
            throw Conflict(
                $"The file '{_source.Path}' was already imported into {retirement.Place}, and may be outdated since. "
                + $"To move that store, use 'actors store backup' and 'actors store restore'. {Retirement.WayBack}");
        }

        if (retirement is not null && retirement.Identity != found.Identity)
        {
            throw Conflict(
                $"The import of the file '{_source.Path}' into {retirement.Place} was interrupted. That database may have the data, so "
                + "the file cannot be imported into another one, even if it has the same name. Repeat the import with the first one. "
                + Retirement.WayBack);
        }

        if (!found.IsEmpty)
        {
            throw Conflict(
                $"{target.Place} is not empty: it has tables in the schema 'actors'. Nothing was changed. Use an empty database. "
                + "If a silo has created them and they hold nothing that you need, stop it and drop the schema.");
        }

        static StoreTaskException Conflict(string message) => new(StoreTaskFault.Conflict, message);
    }

    private async Task<Retirement> CopyAsync(ImportTarget target, TargetState found)
    {
        _progress.Report(new StoreProgress("Checking the file"));
        _source.Prepare();
        var retirement = new Retirement($"{Guid.NewGuid()}", target.Place, found.Identity, _source.Schema);
        await target.CreateAsync(retirement.ImportId, _source.ReadMeta(), _cancellationToken);
        foreach (var table in ImportTable.All) Copy(table, target.Rows);
        await target.CompleteAsync(_source.LastPosition, _cancellationToken);

        _progress.Report(new StoreProgress("Retiring the file"));
        _mayBeRetired = true;
        _source.Retire(retirement);
        _progress.Report(new StoreProgress("Committing"));
        await target.CommitAsync();
        return retirement;
    }

    private void Copy(ImportTable table, ImportCopy target)
    {
        var total = _source.Count(table);
        var sent = new RowDigest();
        target.Write(table, Report($"Copying {table.Content}", _source.Read(table), total).Select(Send));
        var stored = new RowDigest();
        foreach (var row in Report($"Comparing {table.Content}", target.Read(table), total)) stored.Add(row);
        if (sent.Count == total && sent.Matches(stored)) return;

        throw new StoreTaskException(
            StoreTaskFault.Failed,
            $"The {table.Content} in the database ({stored.Count}) differ from those in the file ({total}). Nothing was imported. "
            + "Check the database for event triggers that change new tables.");

        object?[] Send(object?[] row)
        {
            sent.Add(row);
            return row;
        }
    }

    private IEnumerable<object?[]> Report(string step, IEnumerable<object?[]> rows, long total)
    {
        _progress.Report(new StoreProgress(step));
        long done = 0;
        foreach (var row in rows)
        {
            yield return row;
            if (++done % RowsPerReport != 0) continue;
            _cancellationToken.ThrowIfCancellationRequested();
            _progress.Report(new StoreProgress(step, string.Create(CultureInfo.InvariantCulture, $"{done:N0} of {total:N0}")));
        }
    }

    private static string Explain(string path, SqliteException exception)
    {
        var advice = exception.SqliteErrorCode switch
        {
            SQLitePCL.raw.SQLITE_CORRUPT => "It is damaged or truncated. Restore a backup, and import that.",
            SQLitePCL.raw.SQLITE_FULL => "Its disk is full. Free some space.",
            _ => "Check that this user can write it and its folder, and that the disk is not full.",
        };
        return $"The file '{path}' cannot be used: {exception.Message} {advice}";
    }
}

/// <summary>Where the data is now, and how much was imported.</summary>
internal sealed record ImportResult(string Place, long Records, long Receipts, long Events);
