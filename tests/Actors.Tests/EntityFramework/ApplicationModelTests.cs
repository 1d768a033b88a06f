using Actors.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Actors.Tests.EntityFramework;

/// <summary>Our tables among the conventions of an application on PostgreSQL or SQLite.</summary>
[SecondTier]
public sealed class ApplicationModelTests
{
    private const string Target = "entity/wallet/山田 a ";

    public static MatrixTheoryData<string, string> WorkingConventions { get; } = new(
        ["postgres", "sqlite"], ["none", "ansi", "short", "varchar", "collation", "upper", "trim", "encoded", "bytes"]);

    [Theory]
    [MemberData(nameof(WorkingConventions))]
    [InlineData("sqlite", "fixed")]
    [InlineData("sqlite", "char")]
    public void A_released_migration_leaves_no_pending_changes(string provider, string convention)
    {
        using var released = new ModelContext(provider, convention, ReleasedModel.AddBoth);
        using var current = new ModelContext(provider, convention, model => model.AddActorsOutbox().AddActorsReceipts());

        Assert.Empty(current.GetService<IMigrationsModelDiffer>().GetDifferences(released.Tables, current.Tables));
    }

    [Theory]
    [InlineData("postgres")]
    [InlineData("sqlite")]
    public void The_whole_model_adds_one_column_to_the_released_one_in_any_order(string provider)
    {
        using var released = new ModelContext(provider, "short", ReleasedModel.AddBoth);
        using var current = new ModelContext(provider, "short", model => model.AddActorsReceipts().AddActors().AddActorsOutbox());

        var changes = current.GetService<IMigrationsModelDiffer>().GetDifferences(released.Tables, current.Tables);

        var column = Assert.IsType<AddColumnOperation>(Assert.Single(changes));
        Assert.Equal(("metadata", true, -1), (column.Name, column.IsNullable, column.MaxLength));
    }

    [Fact]
    public void The_whole_model_has_no_receipts_where_they_cannot_work()
    {
        using var context = new ModelContext("sqlserver", "none", model => model.AddActors());

        Assert.Equal("actors_outbox", Assert.Single(context.Tables.Tables).Name);
    }

    [Theory]
    [InlineData("fixed")]
    [InlineData("char")]
    public void Postgres_pads_no_text(string convention)
    {
        using var context = new ModelContext("postgres", convention, model => model.AddActorsOutbox());

        var script = context.Database.GenerateCreateScript();

        Assert.Contains("target character varying(700) NOT NULL", script, StringComparison.Ordinal);
        Assert.Contains("body text NOT NULL", script, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("upper")]
    [InlineData("trim")]
    [InlineData("encoded")]
    [InlineData("bytes")]
    public void A_converter_changes_no_message(string convention)
    {
        using var context = new ModelContext("sqlite", convention, model => model.AddActorsOutbox());
        context.Database.OpenConnection();
        context.Database.EnsureCreated();
        context.Add(new OutboxMessage { Target = Target, Body = """{"name":"Ada"}""" });
        context.SaveChanges();

        var read = context.Set<OutboxMessage>().AsNoTracking().Single();

        Assert.Equal((Target, """{"name":"Ada"}"""), (read.Target, read.Body));
    }

    [Fact]
    public void A_message_that_a_release_has_stored_through_a_lossless_converter_is_still_read()
    {
        using var context = new ModelContext("sqlite", "encoded", model => model.AddActorsOutbox());

        var converter = context.Model.FindEntityType(typeof(OutboxMessage))!.GetProperty("Body").GetTypeMapping().Converter;

        Assert.Equal("{}", converter!.ConvertFromProvider("%7B%7D"));
    }

    [Fact]
    public void A_compiled_model_can_name_every_mapped_type()
    {
        using var context = new ModelContext("sqlite", "none", model => model.AddActorsOutbox().AddActorsReceipts());

        var types = context.Model.GetEntityTypes()
            .SelectMany(table => table.GetProperties().Select(column => column.ClrType).Append(table.ClrType));

        Assert.All(types, type => Assert.True(type.IsVisible, $"{type} is not public."));
    }
}
