using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Requests;

namespace Actors.Tests.Jobs;

/// <summary>The actions on one job that only the HTTP API offers.</summary>
internal static class JobRequests
{
    internal static Task RetryWithInputAsync(this ActorsTestHost host, JobHandle job, string? input)
        => host.PostOkAsync($"jobs/{job.Name}/{job.Id}/actions/retry", input is null ? "{}" : $$"""{"input":{{input}}}""");

    internal static Task PurgeJobAsync(this ActorsTestHost host, JobHandle job) => host.PostOkAsync($"sagas/{job.Name}/{job.Id}/purge");

    internal static async Task<JsonNode?> PostOkAsync(this ActorsTestHost host, string path, string? json = null, string? requestId = null)
    {
        var (status, body) = await host.PostAsync(path, json, requestId);
        Assert.True(status < 300, $"{path}: {status} {body}");
        return body;
    }

    internal static Task<(int Status, JsonNode? Body)> PostAsync(this ActorsTestHost host, string path, string? json, string? requestId)
        => HttpNode.SendAsync(host, HttpMethod.Post, $"/v1/{path}", json, ("Idempotency-Key", requestId ?? JobHost.NewId()));
}
