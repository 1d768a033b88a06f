using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>What a database needs with its first layout. It rewrites no row.</summary>
internal static class Seal
{
    /// <summary>Gets the tables from a vacuum before the gate is closed. Writers continue meanwhile.</summary>
    internal const string Reserve = "do $$ begin lock table actors.record, actors.receipt in share update exclusive mode; end $$";

    // One statement, because a batch is prepared.
    private static readonly string Alter =
        $"""
        do $seal$ begin
            alter table actors.receipt add column if not exists unit smallint;
            {FenceFunction.Replace}
        end $seal$
        """;

    internal static NpgsqlBatchCommand Command() => Sql.Command(Alter);
}
