using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Keeps jobs in each phase that a queue does not have, and checks that an upgrade changes nothing about them.</summary>
internal sealed class PhasedJobs(BacklogCluster cluster)
{
    internal const string Name = "phased";

    private const int PerPhase = 20;

    private static readonly string[] KeptMembers =
        ["status", "enqueuedAt", "dueAt", "attempts", "nextAttemptAt", "error", "context", "failedAttempts", "stackTrace"];

    private static readonly Phase[] Phases =
    [
        new("delayed", "scheduled"),
        new("cancelled", "cancelled"),
        new("retrying", "retrying", Code: "call-failed"),
        new("postponed", "scheduled", Code: "postponed"),
        new("failed", "failed", Code: "job-failed"),
        new("succeeded", "succeeded"),
    ];

    private readonly Dictionary<string, string> _before = [];

    internal async Task EnqueueAsync()
    {
        cluster.KeepPhases(true);
        foreach (var phase in Phases)
        {
            TimeSpan? delay = phase.Name is "delayed" or "cancelled" ? TimeSpan.FromDays(1) : null;
            await cluster.CallAsync(HttpMethod.Post, "/backlog/jobs", new { name = Name, tenant = "tenant-0", ids = phase.Ids, delay });
            foreach (var id in phase.Ids)
            {
                if (phase.Name == "cancelled") await ActAsync(id, "cancel");
                _before[id] = Summarize(await Eventually.ReadAsync(() => DescribeAsync(id), phase.Has, $"{id} is in its phase"));
            }
        }
    }

    internal async Task AssertUnchangedAsync()
    {
        foreach (var (id, before) in _before) Assert.Equal($"{id}: {before}", $"{id}: {Summarize(await DescribeAsync(id))}");
    }

    /// <summary>Retries the jobs that wait. Each must then have one row, and have shown one idempotency key in all its attempts.</summary>
    internal async Task FinishAsync()
    {
        cluster.KeepPhases(false);
        var waiting = Phases.Where(phase => phase.Status is not ("succeeded" or "cancelled")).SelectMany(phase => phase.Ids);
        foreach (var id in waiting) await ActAsync(id, "retry");
        List<string> expected = [.. Phases.Where(phase => phase.Name != "cancelled").SelectMany(phase => phase.Ids).Order()];
        await Eventually.ReadAsync(() => cluster.CountAsync(Name, "succeeded"), count => count == expected.Count, "all have succeeded");

        var rows = (await cluster.ReadBooksAsync()).Where(row => row.Name == Name);
        Assert.Equal(expected, rows.Select(row => row.Id).Order());

        // The journal has the key in the place of the tenant.
        var withKeys = cluster.ReadJournals().Attempts.Select(attempt => attempt.Job).Where(job => job.Name == Name).Distinct();
        Assert.Equal(expected, withKeys.Select(job => job.Id).Order());
    }

    private static string Summarize(JsonElement job)
        => string.Join(", ", KeptMembers.Select(name => job.TryGetProperty(name, out var value) ? $"{name} {value}" : $"no {name}"));

    private Task<JsonElement> DescribeAsync(string id) => cluster.CallAsync(HttpMethod.Get, $"/v1/jobs/{Name}/{id}");

    private Task<JsonElement> ActAsync(string id, string verb)
        => cluster.CallAsync(HttpMethod.Post, $"/v1/jobs/{Name}/{id}/actions/{verb}", body: null, ("Idempotency-Key", verb));

    private sealed record Phase(string Name, string Status, string? Code = null)
    {
        internal string[] Ids => [.. Enumerable.Range(0, PerPhase).Select(number => $"{Name}-{number}")];

        internal bool Has(JsonElement job)
        {
            if (job.Text("status") != Status) return false;
            return Code is null || (job.TryGetProperty("error", out var error) && error.Text("code") == Code);
        }
    }
}
