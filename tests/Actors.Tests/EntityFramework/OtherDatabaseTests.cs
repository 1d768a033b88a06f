using System.Data;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Actors.Tests.EntityFramework;

/// <summary>SQL Server and MySQL, by the scripts that their providers generate.</summary>
[SecondTier]
public sealed class OtherDatabaseTests
{
    public static TheoryData<string> Conventions { get; } = ["none", "ansi", "short", "fixed", "varchar", "char", "upper", "encoded"];

    [Theory]
    [MemberData(nameof(Conventions))]
    public void SqlServer_keeps_any_text(string convention)
    {
        using var context = new ModelContext("sqlserver", convention, model => model.AddActorsOutbox());

        var script = context.Database.GenerateCreateScript();

        Assert.Contains("[target] nvarchar(700) NOT NULL", script, StringComparison.Ordinal);
        Assert.Equal(6, script.Split(" nvarchar(max) ").Length - 1);
        Assert.Equal(DbType.String, ParameterOfTarget(context));
        OutboxColumns.RequireFit(context);
    }

    [Theory]
    [MemberData(nameof(Conventions))]
    public void MySql_keeps_any_text_and_compares_targets_exactly(string convention)
    {
        using var context = new ModelContext("mysql", convention, model => model.AddActorsOutbox());

        var script = context.Database.GenerateCreateScript();

        Assert.True(script.Contains("`target` varchar(700) COLLATE utf8mb4_bin NOT NULL", StringComparison.Ordinal), script);
        Assert.True(script.Split(" longtext COLLATE utf8mb4_bin ").Length - 1 == 6, script);
        OutboxColumns.RequireFit(context);
    }

    [Theory]
    [InlineData("none")]
    [InlineData("short")]
    [InlineData("collation")]
    [InlineData("encoded")]
    [InlineData("bytes")]
    public void A_released_migration_for_SqlServer_that_keeps_any_text_leaves_no_pending_changes(string convention)
    {
        using var released = new ModelContext("sqlserver", convention, ReleasedModel.AddOutbox);
        using var current = new ModelContext("sqlserver", convention, model => model.AddActorsOutbox());

        Assert.Empty(current.GetService<IMigrationsModelDiffer>().GetDifferences(released.Tables, current.Tables));
        OutboxColumns.RequireFit(current);
    }

    [Fact]
    public void A_later_loop_that_drops_Unicode_is_refused_and_the_advice_works()
    {
        using var wrong = new ModelContext("sqlserver", "none", model => UseVarchar(model.AddActorsOutbox()));
        using var advised = new ModelContext("sqlserver", "none", model => UseVarchar(model.AddActorsOutbox()).AddActorsOutbox());

        var refusal = Assert.Throws<ActorsSetupException>(() => OutboxColumns.RequireFit(wrong));

        Assert.Contains("Move modelBuilder.AddActors() to the end of OnModelCreating", refusal.Message, StringComparison.Ordinal);
        OutboxColumns.RequireFit(advised);

        static ModelBuilder UseVarchar(ModelBuilder model)
        {
            var columns = model.Model.GetEntityTypes().SelectMany(table => table.GetProperties());
            foreach (var text in columns.Where(column => column.ClrType == typeof(string))) text.SetColumnType("varchar(700)");
            return model;
        }
    }

    [Theory]
    [InlineData("sqlserver")]
    [InlineData("mysql")]
    public void Receipts_are_refused_when_the_model_is_built(string provider)
    {
        using var context = new ModelContext(provider, "none", model => model.AddActorsOutbox().AddActorsReceipts());

        var refusal = Assert.Throws<ActorsSetupException>(() => context.Model);

        Assert.Contains("Remove AddActorsReceipts() from OnModelCreating", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sqlserver")]
    [InlineData("mysql")]
    public async Task ExecuteOnce_names_the_databases_and_advises_no_table(string provider)
    {
        await using var context = new ModelContext(provider, "none", model => model.AddActorsOutbox());
        var step = new StepInvocation { IdempotencyKey = "a" };

        // The cancelled token keeps a wrong build from opening a connection.
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(
            () => context.ExecuteOnceAsync(step, () => Task.CompletedTask, new CancellationToken(canceled: true)));

        Assert.Contains("PostgreSQL or SQLite", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("AddActorsReceipts", refusal.Message, StringComparison.Ordinal);
    }

    private static DbType ParameterOfTarget(DbContext context)
    {
        using var command = context.Database.GetDbConnection().CreateCommand();
        var mapping = context.Model.FindEntityType(typeof(OutboxMessage))!.GetProperty("Target").GetRelationalTypeMapping();
        return mapping.CreateParameter(command, "target", "山田").DbType;
    }
}
