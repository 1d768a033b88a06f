using Actors.Storage.Backups;

namespace Actors.Storage.Postgres.Backups;

/// <summary>Keeps silos from creating a store in an empty database: a table <c>meta</c> alone, with a version that they refuse.</summary>
internal sealed class TargetMark(PostgresLink target)
{
    internal const string HasOtherTables =
        "select exists (select from pg_class where relnamespace = to_regnamespace('actors') and relname not in ('meta', 'meta_pkey'))";

    /// <summary>Whether an existing table <c>meta</c> is a mark. It may be a user's table, with any columns.</summary>
    internal const string IsMark = "select exists (select from actors.meta m where m::text like '%(of an unfinished %')";

    // A silo creates its store under this lock.
    private static readonly string Begin = $"begin; select pg_advisory_xact_lock({PostgresMigration.AdvisoryLock})";

    private bool _madeSchema;

    /// <summary>Whether the schema has no tables, or only a mark.</summary>
    internal bool IsFree() => target.Run(HasOtherTables) is false && (!HasMeta() || target.Run(IsMark) is true);

    /// <summary>Returns false, and changes nothing, if the database is not free.</summary>
    internal bool TrySet(Unfinished command)
    {
        target.Run(Begin);
        var isFree = IsFree();
        if (isFree)
        {
            // Checked first, so that a role that owns only the schema needs no right to create one.
            _madeSchema = target.Run("select not exists (select from pg_namespace where nspname = 'actors')") is true;
            if (_madeSchema) target.Run("create schema actors");
            target.Run("create table if not exists actors.meta (key text primary key, value text not null)");
            target.SetMeta("schema", $"0{command.Suffix}");
        }

        target.Run("commit");
        return isFree;
    }

    /// <summary>Leaves a database that has more than a mark as it is.</summary>
    internal void Remove()
    {
        target.Run(Begin);
        if (HasMeta() && IsFree()) target.Run(_madeSchema ? "drop table actors.meta; drop schema actors" : "drop table actors.meta");
        target.Run("commit");
    }

    private bool HasMeta()
        => target.Run("select exists (select from pg_class where relnamespace = to_regnamespace('actors') and relname = 'meta')") is true;
}
