using System.Diagnostics;
using System.Net.Http.Json;
using System.Security.Cryptography;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Webhooks;

/// <summary>How soon a webhook gets an event, and what webhooks cost the writers. One silo on PostgreSQL, called over HTTP.</summary>
internal sealed class WebhookLines(HttpClient http, WebhookReceiver receiver, TimeSpan length, CancellationToken cancellationToken)
{
    private const int Writers = 64;
    private const int KeysPerWriter = 4;
    private const int Rounds = 3;

    /// <summary>Silos start and stop delivering within this time.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    internal static async Task RunAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        await using var receiver = new WebhookReceiver();
        await receiver.StartAsync(cancellationToken);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Storage:Provider"] = "Postgres",
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
            ["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", cancellationToken),
        };
        await using var silo = await NodeProcess.StartSiloAsync(settings, cancellationToken);
        var lines = new WebhookLines(silo.Http, receiver, length, cancellationToken);
        await lines.MeasureDelayAsync();
        await lines.MeasureWritersAsync();
    }

    private static void Print(FormattableString line) => Console.WriteLine(FormattableString.Invariant(line));

    private async Task MeasureDelayAsync()
    {
        await SubscribeAsync(count: 1, prefix: "key", path: "timed");
        await WriteAsync(WarmUp);
        await UnsubscribeAsync(count: 1);
        await SubscribeAsync(count: 1, prefix: "key", path: "timed");
        receiver.Delays.Clear();

        var sent = 0;
        for (var elapsed = Stopwatch.StartNew(); elapsed.Elapsed < length; sent++)
        {
            await AddAsync(sent % Writers);
            await Task.Delay(Random.Shared.Next(10, 30), cancellationToken);
        }

        await Eventually.HoldsAsync(() => receiver.Delays.Count >= sent);
        var delays = receiver.Delays.Order().ToList();
        Print($"Commit to webhook, {sent} events: p50 {delays[sent / 2]:0.0} ms, p99 {delays[sent * 99 / 100]:0.0} ms");
        await UnsubscribeAsync(count: 1);
    }

    private async Task MeasureWritersAsync()
    {
        Console.WriteLine("| webhooks | writes/s alone | beside them | | deliveries/s | connections |\n|---|---:|---:|---:|---:|---:|");
        foreach (var (count, matches) in new[] { (100, false), (1, true), (100, true) })
        {
            var rounds = new List<Round>();
            var before = await WriteAsync(length);
            while (rounds.Count < Rounds)
            {
                rounds.Add(await MeasureRoundAsync(count, matches, before));
                before = rounds[^1].After;
            }

            rounds.Sort((one, other) => one.Ratio.CompareTo(other.Ratio));
            var median = rounds[Rounds / 2];
            var label = matches ? "matching" : "not matching";
            var ratios = FormattableString.Invariant($"**{median.Ratio:0.00}x** ({rounds[0].Ratio:0.00} to {rounds[^1].Ratio:0.00})");
            var received = FormattableString.Invariant($"{median.Deliveries:N0} | {median.Connections}");
            Print($"| {count}, {label} | {median.Alone:N0} | {median.Beside:N0} | {ratios} | {received} |");
        }
    }

    private async Task<Round> MeasureRoundAsync(int count, bool matches, double before)
    {
        await SubscribeAsync(count, matches ? "key" : "other", path: "counted");
        receiver.ForgetConnections();
        var requests = receiver.Requests;
        var beside = await WriteAsync(length);
        var deliveries = (receiver.Requests - requests) / length.TotalSeconds;
        var connections = receiver.Connections;
        await UnsubscribeAsync(count);
        return new Round(before, beside, After: await WriteAsync(length), deliveries, connections);
    }

    /// <summary>Returns the writes per second. No two writers share a key, so each write has an event.</summary>
    private async Task<double> WriteAsync(TimeSpan duration)
    {
        var elapsed = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            var count = 0;
            while (elapsed.Elapsed < duration) await AddAsync((writer * KeysPerWriter) + (count++ % KeysPerWriter));
            return count;
        }));
        return counts.Sum() / elapsed.Elapsed.TotalSeconds;
    }

    private Task AddAsync(int key) => SendAsync(HttpMethod.Post, $"entities/counter/key{key}/commands/add", new { amount = 1 });

    private async Task SubscribeAsync(int count, string prefix, string path)
    {
        var body = new { events = new { kind = "entity/counter", prefix }, to = new { webhook = new { url = $"{receiver.Url}/{path}" } } };
        for (var i = 0; i < count; i++) await SendAsync(HttpMethod.Put, $"subscriptions/hook-{i}", body);
        await Task.Delay(Settling, cancellationToken);
    }

    private async Task UnsubscribeAsync(int count)
    {
        for (var i = 0; i < count; i++) await SendAsync(HttpMethod.Delete, $"subscriptions/hook-{i}", body: null);
        await Task.Delay(Settling, cancellationToken);
    }

    private async Task SendAsync(HttpMethod method, string path, object? body)
    {
        using var request = new HttpRequestMessage(method, $"/v1/{path}") { Content = body is null ? null : JsonContent.Create(body) };
        using var response = await http.SendAsync(request, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>The writes per second before, beside and after the webhooks, and what their receiver got.</summary>
    private sealed record Round(double Before, double Beside, double After, double Deliveries, int Connections)
    {
        internal double Alone => (Before + After) / 2;

        internal double Ratio => Beside / Alone;
    }
}
