using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace Actors.Tests.EntityFramework;

/// <summary>A context whose provider, convention for strings and model a test chooses. Only SQLite is ever opened.</summary>
internal sealed class ModelContext(string provider, string convention, Action<ModelBuilder> build) : DbContext
{
    internal IRelationalModel Tables => this.GetService<IDesignTimeModel>().Model.GetRelationalModel();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => build(modelBuilder);

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder)
    {
        optionsBuilder.ReplaceService<IModelCacheKeyFactory, ModelOfEachContext>();
        _ = provider switch
        {
            "postgres" => optionsBuilder.UseNpgsql(),
            "sqlserver" => optionsBuilder.UseSqlServer(),
            "mysql" => optionsBuilder.UseMySQL("Server=127.0.0.1;Database=unused"),
            _ => optionsBuilder.UseSqlite("Data Source=:memory:"),
        };
    }

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
    {
        var strings = configurationBuilder.Properties<string>();
        _ = convention switch
        {
            "none" => strings,
            "ansi" => strings.AreUnicode(false),
            "short" => strings.HaveMaxLength(50),
            "fixed" => strings.AreFixedLength().HaveMaxLength(50),
            "varchar" => strings.HaveColumnType("varchar(255)"),
            "char" => strings.HaveColumnType("char(255)"),
            "collation" => strings.UseCollation("NOCASE"),
            "upper" => strings.HaveConversion<Upper>(),
            "trim" => strings.HaveConversion<Trim>(),
            "encoded" => strings.HaveConversion<Encoded>(),
            "bytes" => strings.HaveConversion<byte[]>(),
            _ => throw new ArgumentException($"Unknown convention '{convention}'."),
        };
    }

    private sealed class Upper() : ValueConverter<string, string>(text => text.ToUpperInvariant(), text => text);

    private sealed class Trim() : ValueConverter<string, string>(text => text.Trim(), text => text);

    private sealed class Encoded()
        : ValueConverter<string, string>(text => Uri.EscapeDataString(text), text => Uri.UnescapeDataString(text));

    private sealed class ModelOfEachContext : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (context.ContextId.InstanceId, designTime);
    }
}
