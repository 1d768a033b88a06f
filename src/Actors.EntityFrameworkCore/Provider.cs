using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>The kind of database behind a context, as far as our tables depend on it.</summary>
internal enum Provider
{
    Unknown = 0,
    Postgres,
    Sqlite,
    SqlServer,
    MySql,
    Oracle,
    InMemory,
}

internal static class Providers
{
    internal static Provider Of(DbContext context) => Of(context.Database.ProviderName);

    internal static Provider Of(string? name) => name switch
    {
        "Npgsql.EntityFrameworkCore.PostgreSQL" => Provider.Postgres,
        "Microsoft.EntityFrameworkCore.Sqlite" => Provider.Sqlite,
        "Microsoft.EntityFrameworkCore.SqlServer" => Provider.SqlServer,
        "Microsoft.EntityFrameworkCore.InMemory" => Provider.InMemory,
        "Oracle.EntityFrameworkCore" => Provider.Oracle,

        // Oracle's provider, Pomelo's and its forks.
        not null when name.Contains("MySql", StringComparison.OrdinalIgnoreCase) => Provider.MySql,
        _ => Provider.Unknown,
    };

    /// <summary>
    /// Returns the provider of a model that is being built, or null. EF Core has no public way to it. Reflection keeps a version without
    /// this member from breaking every model, and <see cref="OutboxColumns.RequireFit"/> then refuses columns that would lose text.
    /// </summary>
    internal static string? NameOf(ModelBuilder modelBuilder)
    {
        var model = modelBuilder.Model;
        var dependencies = model.GetType().GetProperty("ScopedModelDependencies")?.GetValue(model) as ModelDependencies;

        // Each provider has a class of its own for this, and is named after its assembly.
        return dependencies?.Logger.Definitions.GetType().Assembly.GetName().Name;
    }

    /// <summary>Receipts need <c>ON CONFLICT</c>. An unknown provider can be another one for PostgreSQL or SQLite.</summary>
    internal static bool LacksReceipts(this Provider provider) => provider is Provider.SqlServer or Provider.MySql or Provider.Oracle;
}
