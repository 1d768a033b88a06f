using System.Collections.Concurrent;
using Actors.Tests.Support.Histories;

namespace Actors.Faults.Growth;

/// <summary>Documents that nobody changes, so that every group has records. Each list and each count must show them all once.</summary>
internal sealed class ListWorkload(IReadOnlyList<HttpClient> silos, Func<bool> ended)
{
    private const int Documents = 600;
    private const int PageSize = 250;
    private const string Prefix = "still-";
    private const string Path = "/v1/entities/document";

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
    private static readonly string[] Ids = [.. Enumerable.Range(0, Documents).Select(i => $"{Prefix}{i:000}")];

    private readonly ConcurrentQueue<string> _violations = [];
    private int _checked;

    internal Task WriteAsync() => Parallel.ForEachAsync(
        Ids,
        new ParallelOptions { MaxDegreeOfParallelism = 16 },
        async (id, _) => await silos[0].OkAsync(HttpMethod.Put, $"{Path}/{id}", new { text = id }));

    internal async Task RunAsync()
    {
        for (var turn = 0; !ended(); turn++)
        {
            await ListAsync(silos[turn % silos.Count]);
            await CountAsync(silos[turn % silos.Count]);
            await Task.Delay(600, Cancel);
        }
    }

    internal async Task<HistoryVerdict> CheckAsync()
    {
        var documents = await silos[0].AllAsync($"{Path}?prefix={Prefix}&view=full&limit=1000");
        var texts = documents.Select(document => document.GetProperty("state").Text("text"));
        if (!texts.SequenceEqual(Ids)) _violations.Enqueue("in the end, the documents are not those that were written");
        return new HistoryVerdict(_checked, [.. _violations]);
    }

    private async Task ListAsync(HttpClient http)
    {
        List<string> listed = [];
        var cursor = "";
        do
        {
            if (await http.TryGetAsync($"{Path}?prefix={Prefix}&limit={PageSize}{cursor}", AnswerWithin) is not { } page) return;

            listed.AddRange(page.GetProperty("items").EnumerateArray().Select(item => item.Text("id")));
            var next = page.TryGetProperty("nextCursor", out var member) ? member.GetString() : null;
            cursor = next is null ? null : $"&cursor={Uri.EscapeDataString(next)}";
        }
        while (cursor is not null);

        _checked++;
        if (!listed.SequenceEqual(Ids)) _violations.Enqueue($"a list had {listed.Count} items, and lacked {Ids.Except(listed).Count()}");
    }

    private async Task CountAsync(HttpClient http)
    {
        if (await http.TryGetAsync($"/v1/entity-types/document/count?prefix={Prefix}", AnswerWithin) is not { } answer) return;

        _checked++;
        if (answer.Number("count") != Documents) _violations.Enqueue($"a count was {answer}, and there are {Documents}");
    }
}
