using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

public sealed class LargeBacklogTests
{
    /// <summary>More than the overview counts on every call.</summary>
    private const int Many = 10_005;

    [Fact]
    public async Task The_overview_follows_a_large_backlog()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => new Errands().AddTo(actors.AddJob<SendMail>()));
        await EnqueueAsync("first");
        await host.CopyJobAsync("mail", "first", Enumerable.Range(1, Many - 1).Select(number => $"{number:00000}"));
        await UntilScheduledAsync(Many);

        await EnqueueAsync("last");

        await UntilScheduledAsync(Many + 1);

        Task EnqueueAsync(string id) => host.Client.Jobs.EnqueueAsync(new Mail(), new() { Id = id, Delay = TimeSpan.FromDays(9) }, Cancel);

        Task UntilScheduledAsync(int count)
            => Eventually.StepAsync(async () => await CountScheduledAsync() == count, () => host.AdvanceAsync(TimeSpan.FromMinutes(1)));

        async Task<int> CountScheduledAsync()
            => (int)(await host.Http.GetFromJsonAsync<JsonNode>("/v1/overview", Cancel))!["jobs"]!["scheduled"]!;
    }
}
