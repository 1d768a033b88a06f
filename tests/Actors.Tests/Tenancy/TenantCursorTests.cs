using System.Buffers.Text;
using System.Text;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

/// <summary>A list ends its page after it has read a number of rows, and its cursor is the id of the last one.</summary>
[SecondTier]
public sealed class TenantCursorTests : MarketTest
{
    [Theory]
    [InlineData("news")]
    [InlineData("tenant:bolt")]
    public async Task No_cursor_has_the_id_of_another_tenant(string tag)
    {
        foreach (var tenant in new[] { "acme", "bolt" })
        {
            using var context = Enter(tenant);
            var chore = new Chore("same");
            await Client.Sagas.StartAsync(tenant, new AppealInput("same"), [tag], cancellationToken: Cancel);
            await Client.Jobs.EnqueueAsync(chore, new() { Id = tenant, Delay = TimeSpan.FromHours(1), Tags = [tag] }, Cancel);
            var schedule = new Schedule(ScheduleTarget.Enqueue(chore)) { Interval = TimeSpan.FromDays(1), Tags = [tag] };
            await Client.Schedules.PutAsync(tenant, schedule, Cancel);
        }

        await Task.WhenAll(CopyAsync("saga/market-appeal"), CopyAsync("saga/market-chore"), CopyAsync("schedule"));

        using var bolt = Enter("bolt");
        var jobs = await Client.Jobs.ListAsync(new ListJobs { Tag = tag }, Cancel);
        var sagas = await Client.Sagas.ListAsync(new ListSagas { Tag = tag }, Cancel);
        var schedules = await Client.Schedules.ListAsync(new ListSchedules { Tag = tag }, Cancel);

        Assert.All(
            [jobs.NextCursor, sagas.NextCursor, schedules.NextCursor],
            cursor => Assert.DoesNotContain("acme", Encoding.UTF8.GetString(Base64Url.DecodeFromChars(cursor)), StringComparison.Ordinal));
        Assert.Equal(["bolt", "bolt", "bolt"], [jobs.Items.Single().Id, sagas.Items.Single().Id, schedules.Items.Single().Name]);
        Assert.Equal(1, await Client.Jobs.CountAsync(new ListJobs { Tag = tag }, Cancel));
    }

    /// <summary>Stores more large copies of the first tenant's row than one call reads.</summary>
    private async Task CopyAsync(string kind)
    {
        var store = Host.Services.GetRequiredService<RecordStore>();
        var row = (await store.ReadAsync(RecordKey.Create(kind, "acme"), Cancel)).Record!;
        var large = row.State + new string(' ', 500_000);
        for (var copy = 0; copy < 90; copy++)
        {
            var key = RecordKey.Create(kind, $"acme-{copy}");
            var write = new RecordWrite { Key = key, Action = WriteAction.Insert, ExpectedVersion = 0, State = large };
            await store.CommitAsync(write with { Status = row.Status, Tags = row.Tags });
        }
    }
}
