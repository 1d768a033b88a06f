using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Actors.Tests.EntityFramework;

/// <summary>An application changes all types of its model in a loop after <c>AddActors</c>.</summary>
public sealed class ModelLoopTests
{
    [Fact]
    public async Task Receipts_work_after_a_loop_that_gives_every_type_a_tenant()
    {
        await using var context = new ModelContext("sqlite", "none", model =>
        {
            foreach (var type in model.AddActors().Model.GetEntityTypes())
            {
                model.Entity(type.ClrType).Property<string>("TenantId").IsRequired();
                model.Entity(type.ClrType).Property<Guid>("CreatedBy");
            }
        });
        await context.Database.OpenConnectionAsync(Cancel);
        await context.Database.EnsureCreatedAsync(Cancel);

        var first = await context.ExecuteOnceAsync(new StepInvocation { IdempotencyKey = "a" }, () => Task.FromResult(1), Cancel);
        var repeat = await context.ExecuteOnceAsync(new StepInvocation { IdempotencyKey = "a" }, () => Task.FromResult(2), Cancel);

        Assert.Equal((1, 1), (first, repeat));
    }

    [Fact]
    public void A_schema_takes_our_tables_and_no_others()
    {
        using var context = new ModelContext("postgres", "none", model => model.AddActors(schema: "identity").Entity<Line>());

        var tables = context.Model.GetEntityTypes().Select(type => (type.GetSchemaQualifiedTableName(), type.IsActorsTable()));

        Assert.Equal([("identity.actors_receipts", true), ("identity.actors_outbox", true), ("Line", false)], tables);
    }

    [Fact]
    public void A_released_loop_that_skips_property_bags_leaves_no_pending_changes()
    {
        using var released = new ModelContext("sqlite", "none", model =>
        {
            ReleasedModel.AddBoth(model);
            model.Entity("Actors.EntityFrameworkCore.OutboxMessage").Property<int>("Revision");
        });
        using var current = new ModelContext("sqlite", "none", model =>
        {
            var types = model.AddActorsOutbox().AddActorsReceipts().Model.GetEntityTypes();
            foreach (var type in types.Where(type => !type.IsPropertyBag)) model.Entity(type.ClrType).Property<int>("Revision");
        });

        Assert.Empty(current.GetService<IMigrationsModelDiffer>().GetDifferences(released.Tables, current.Tables));
    }
}
