using Actors.Storage.Backups;

namespace Actors.Storage.Postgres.Backups;

/// <summary>Dumps the databases of a store as they were at one instant. It migrates nothing.</summary>
internal sealed class PostgresBackup : IDisposable
{
    private static readonly string[] LostConnection = ["terminating connection", "server closed the connection"];

    private readonly IReadOnlyList<PostgresStorageOptions> _databases;
    private readonly List<(int Position, string? Id)> _members;
    private readonly PostgresLinks _readers;
    private readonly List<PostgresProgram> _programs = [];
    private readonly List<List<string>> _exclusions = [];
    private IReadOnlyList<string> _snapshots = [];

    /// <summary>Connects, and throws unless the databases are one whole store, and pg_dump can read them.</summary>
    internal PostgresBackup(IReadOnlyList<PostgresStorageOptions> databases)
    {
        _members = FindMembers(databases);
        _databases = [.. _members.Select(member => databases[member.Position])];
        _readers = PostgresLinks.Open(_databases);
        try
        {
            foreach (var reader in _readers) RequireRestorable(reader);
            _exclusions.AddRange(_readers.Select(StoreObjects.Exclusions));
            var programs = _readers.Select(MajorOf).Distinct()
                .ToDictionary(major => major, major => PostgresProgram.Find("pg_dump", major, PostgresProgram.UsualFolders()));
            _programs.AddRange(_readers.Select(reader => programs[MajorOf(reader)]));
        }
        catch
        {
            _readers.Dispose();
            throw;
        }
    }

    /// <summary>The number of databases in the backup. Spares and removed databases have nothing to keep.</summary>
    internal int Count => _members.Count;

    /// <summary>Throws unless the databases are one whole store that this build knows.</summary>
    internal static void RequireStore(PostgresLinks links)
    {
        var fault = Lineup.Of([.. links.Select(Inspect)], canGrow: true).Fault;
        if (fault is not null) throw new StoreTaskException(StoreTaskFault.Invalid, fault);
    }

    /// <summary>Names the objects of users that are in the store's schema, and not in its backup.</summary>
    internal IEnumerable<string> FindOthers(int index) => StoreObjects.FindOthers(_readers[index]);

    /// <summary>Fixes the instant of the backup, and returns it by the clock of the first database.</summary>
    internal DateTimeOffset Cut()
    {
        _snapshots = PostgresCut.Take(_databases, _readers);
        return new DateTimeOffset((DateTime)_readers[0].Run("select clock_timestamp()")!);
    }

    /// <summary>Returns the major version of the pg_dump for a database. No older pg_restore can read its file.</summary>
    internal int DumpVersionOf(int index) => _programs[index].Major;

    /// <summary>Dumps one database after <see cref="Cut"/>.</summary>
    internal DatabaseContents Dump(int index, Stream file)
    {
        var reader = _readers[index];
        string[] arguments = ["--format=custom", "--schema=actors", "--encoding=UTF8", "--no-password", $"--snapshot={_snapshots[index]}"];
        arguments = [.. arguments, .. _exclusions[index]];
        try
        {
            _programs[index].Run(arguments, LibpqVariables.Of(reader.Address, reader.Connection), dump => dump.CopyTo(file));
        }
        catch (StoreTaskException fault) when (fault.Fault == StoreTaskFault.Failed)
        {
            // pg_dump has one exit code for everything. Our own session tells of a lost server in any language.
            if (!LostConnection.Any(fault.Message.Contains) && !IsLost(reader)) throw;
            throw new StoreTaskException(StoreTaskFault.Unavailable, fault.Message, fault);
        }

        // Only now: with our locks on the tables, a migration would wait for us, and pg_dump for the migration.
        var contents = reader.ReadContents();
        if (LayoutOf(reader.ReadMeta())?.Roster.Members.Except(_members.Select(member => member.Id)).Any() is true)
        {
            throw new StoreTaskException(StoreTaskFault.Conflict, "A database was added while the backup began. Repeat the command.");
        }

        reader.Run("commit");
        return contents;
    }

    /// <summary>Records the time of a complete backup in its source.</summary>
    internal void RecordBackup(string time)
    {
        foreach (var reader in _readers) reader.SetMeta(MetaKeys.BackupAt, time);
    }

    public void Dispose() => _readers.Dispose();

    /// <summary>Throws unless the databases have one whole store. The others need not answer.</summary>
    private static List<(int Position, string? Id)> FindMembers(IReadOnlyList<PostgresStorageOptions> databases)
    {
        List<(int Position, Inspected Database)> found = [];
        StoreTaskException? absence = null;
        foreach (var (position, database) in databases.Index())
        {
            try
            {
                using var link = PostgresLink.Open(database.ConnectionString);
                found.Add((position, Inspect(link)));
            }
            catch (StoreTaskException fault) when (fault.Fault is StoreTaskFault.Unavailable or StoreTaskFault.NotFound)
            {
                absence ??= fault;
            }
        }

        var lineup = found.Count > 0 ? Lineup.Of([.. found.Select(one => one.Database)], canGrow: true) : throw absence!;
        if (lineup.Fault is { } mismatch) throw absence ?? new StoreTaskException(StoreTaskFault.Invalid, mismatch);
        return [.. found.Select(one => (one.Position, one.Database.Facts!.Id)).Where(IsMember)];

        bool IsMember((int Position, string? Id) database, int index)
            => lineup.Roster?.Members.Contains(database.Id!) ?? !lineup.Slots[index].IsEmpty;
    }

    private static int MajorOf(PostgresLink link) => link.Connection.PostgreSqlVersion.Major;

    private static bool IsLost(PostgresLink link)
    {
        try
        {
            link.Run("select 1");
            return false;
        }
        catch (StoreTaskException fault)
        {
            return fault.Fault == StoreTaskFault.Unavailable;
        }
    }

    private static void RequireRestorable(PostgresLink link)
    {
        if (StoreObjects.FindNeeded(link) is not { Count: > 0 } needed) return;
        throw new StoreTaskException(
            StoreTaskFault.Conflict,
            $"{link.Place} could not be restored from a backup, because the store's tables were altered to need: "
            + $"{string.Join(", ", needed)}. Remove these columns, defaults or checks, or back up the whole database with pg_dump.");
    }

    private static Inspected Inspect(PostgresLink link)
    {
        var meta = link.ReadMeta();
        if (!meta.TryGetValue("schema", out var schema))
        {
            throw new StoreTaskException(StoreTaskFault.NotFound, $"{link.Place} has no store. Use the addresses that the silos use.");
        }

        if (!SchemaVersion.TryParse(schema, PostgresSchema.Latest, out _))
        {
            throw new StoreTaskException(StoreTaskFault.Conflict, SchemaVersion.ExplainUnknown(link.Place, schema, PostgresSchema.Latest));
        }

        var members = meta.GetValueOrDefault(MetaKeys.Members);
        var facts = new DatabaseFacts(link.Place, meta.GetValueOrDefault("id"), meta.GetValueOrDefault("slots", ""), members);
        return new Inspected(link.Place, facts with { Layout = LayoutOf(meta) });
    }

    private static DatabaseLayout? LayoutOf(Dictionary<string, string> meta)
        => meta.TryGetValue(MetaKeys.Layout, out var text) ? DatabaseLayout.Parse(text) : null;
}
