using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Security;

/// <summary>Plants recognizable secrets in a node, uses it, and looks for them wherever they could appear.</summary>
public sealed class CanaryTests : IAsyncLifetime
{
    private const string Card = "4242-canary-card";
    private const string Code = "canary-code";
    private const string Cut = "canary-cut";
    private const string Lease = "canary-lease";
    private const string Hook = "canary-hook";
    private const string Owner = "canary-owner-token-of-at-least-32-characters";

    private static readonly string Signing = Convert.ToBase64String(Encoding.UTF8.GetBytes("canary-signing-key-of-32-bytes-or-more"));
    private static readonly string[] Secrets = [Card, Code, Cut];

    /// <summary>The parameters with which an answer contains most.</summary>
    private static readonly string[] Most = ["after=", "view=full", "token=1"];

    private readonly string _folder = Directory.CreateTempSubdirectory("canary-").FullName;
    private readonly Telltale _telltale = new();
    private ActorsTestHost? _host;
    private Receiver? _receiver;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _receiver = await Receiver.StartAsync();
        await File.WriteAllTextAsync(Path.Combine(_folder, "owner"), Owner, Cancel);
        _host = await ActorsTestHost.StartAsync(
            actors => actors.UseSqlite(Path.Combine(_folder, "data", "actors.db")).AddEntity<Vault>().AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly),
            silo =>
            {
                silo.Configuration["Actors:Security:OwnerTokenFile"] = Path.Combine(_folder, "owner");
                silo.Configuration["Actors:Outbound:SigningKeys:0"] = Signing;
                silo.Configuration["Actors:Storage:SecretKeys:0"] = Convert.ToBase64String(new byte[32]);
                silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
                silo.Services.AddSingleton<ILoggerProvider>(_telltale).Configure<LoggerFilterOptions>(logging => logging.MinLevel = LogLevel.Debug);
            });
        _host.Http.DefaultRequestHeaders.Add("traceparent", $"00-{_telltale.Trace}-00000000000000ca-01");
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null) await _host.DisposeAsync();
        if (_receiver is not null) await _receiver.DisposeAsync();
        _telltale.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Secrets_are_found_nowhere_but_where_they_are_used()
    {
        var tokens = new List<string> { Owner, await CreateTokenAsync("*:see:*"), await CreateTokenAsync("*:see:*", "*:operate:*"), await CreateTokenAsync("*:read:*") };
        await UseAsync();

        // Only operators see the ids of leases, and only readers the paths of webhooks.
        Assert.Empty(Found(await AskAllAsync(tokens[1]), [.. Secrets, .. tokens, Signing, Lease, Hook]));
        Assert.Empty(Found(await AskAllAsync(tokens[2]), [.. Secrets, .. tokens, Signing, Hook]));
        Assert.Empty(Found(await AskAllAsync(tokens[3]), [.. Secrets, .. tokens, Signing, Lease]));
        var all = await AskAllAsync(Owner);
        Assert.Empty(Found(all, [.. Secrets, .. tokens, Signing]));
        Assert.Contains(all, answer => answer.StartsWith("FollowEvents", StringComparison.Ordinal) && answer.Contains("\"code\":\"***\"", StringComparison.Ordinal));
        Assert.DoesNotContain(all, answer => answer.Contains("\"status\":400", StringComparison.Ordinal));

        Assert.Empty(Found(_receiver!.Requests.Select(received => received.Body), Secrets));
        Assert.Empty(Found(_telltale.Told, [.. Secrets, .. tokens, Signing]));
        Assert.All(["log ", "metric ", "span "], kind => Assert.Contains(_telltale.Told, one => one.StartsWith(kind, StringComparison.Ordinal)));

        // Code inside the cluster can read them.
        await _host!.RestartAsync();
        var vault = await _host.Client.Entities.Get<Vault>("canary").DescribeAsync(Cancel);
        Assert.Equal((Code, Cut), (vault!.State.Code, vault.State.Keys[0].Cut));

        // Latin-1 keeps each byte.
        await _host.DisposeAsync();
        var stored = Directory.GetFiles(Path.Combine(_folder, "data")).Select(file => File.ReadAllText(file, Encoding.Latin1)).ToList();
        Assert.Contains(stored, file => file.Contains("canary", StringComparison.Ordinal));
        Assert.Empty(Found(stored, [.. Secrets, .. tokens.Select(token => token.Split('_')[^1]), Signing]));
    }

    /// <summary>Does everything that has to do with secrets, also in vain.</summary>
    private async Task UseAsync()
    {
        // A reply can be lost in a busy process. Then the request is repeated, and finds what it has created.
        Assert.InRange(await SendAsync(HttpMethod.Put, "subscriptions/canary", new { events = new { kind = "entity/vault" }, to = new { webhook = new { url = new Uri(_receiver!.Address, Hook) } }, from = "" }), 200, 201);
        Assert.Equal(200, await SendAsync(HttpMethod.Put, "entities/vault/canary", new { label = "mine", code = Code, keys = new[] { new { of = "door", cut = Cut } } }));
        Assert.Equal(200, await SendAsync(HttpMethod.Post, "entities/vault/canary/commands/open", new { code = Code }));
        Assert.Equal(422, await SendAsync(HttpMethod.Post, "entities/vault/canary/commands/open", new { code = Code, unknown = Code }));
        Assert.Equal(422, await SendAsync(HttpMethod.Post, "entities/vault/canary/commands/open", new { code = new[] { Code } }));
        Assert.Equal(201, await SendAsync(HttpMethod.Post, "locks/canary/leases", new { owner = "me", ttlSeconds = 60 }, Lease));
        Assert.Equal(200, await SendAsync(HttpMethod.Post, "entities/stock/apple/commands/restock", new { quantity = 5 }));
        Assert.InRange(await SendAsync(HttpMethod.Put, "sagas/place-order/canary", new { input = new { orderId = "canary", sku = "apple", quantity = 1, total = 1, card = Card } }), 200, 201);
        Assert.Equal(409, await SendAsync(HttpMethod.Put, "sagas/place-order/canary", new { input = new { orderId = "canary", sku = "apple", quantity = 1, total = 1, card = $"{Card}2" } }));
        Assert.Equal(401, await SendAsync(HttpMethod.Get, "locks", null, token: $"{Owner}x"));
        Assert.True((await _host!.Client.Sagas.Get("place-order", "canary").WaitAsync(TimeSpan.FromSeconds(20), Cancel)).IsFinal);
        await Eventually.HoldsAsync(() => !_receiver.Requests.IsEmpty);
    }

    /// <summary>Sends all requests that only read, and returns the answers.</summary>
    private async Task<List<string>> AskAllAsync(string token)
    {
        var document = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Repository.Root, "src/Actors.Http/openapi.json"), Cancel))!;
        var answers = new List<string>();
        foreach (var (template, operations) in document["paths"]!.AsObject().Where(path => path.Value!["get"] is not null))
        {
            var path = template.Replace("{type}", "vault", StringComparison.Ordinal).Replace("{definition}", "place-order", StringComparison.Ordinal);
            path = string.Join('/', path.Split('/').Select(part => part == "{version}" ? "1" : part.StartsWith('{') ? "canary" : part));
            var operation = operations!["get"]!;
            var known = operation["parameters"]?.AsArray().Select(parameter => (string)parameter!["name"]!).ToHashSet() ?? [];
            path += $"?{string.Join('&', Most.Where(one => known.Contains(one.Split('=')[0])))}";
            answers.Add($"{operation["operationId"]}: {await ReadAsync(path, token)}");
            if (template == "/v1/events") answers.Add($"events of vaults: {await ReadAsync($"{path}&kind=entity/vault", token)}");
        }

        Assert.True(answers.Count > 25, $"only {answers.Count} were found");
        return answers;
    }

    /// <summary>Reads an answer, or the beginning of a stream.</summary>
    private async Task<string> ReadAsync(string path, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Authorization", $"Bearer {token}" } } };
        using var response = await _host!.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
        if (response.Content.Headers.ContentType?.MediaType != "text/event-stream") return await response.Content.ReadAsStringAsync(Cancel);
        var text = new StringBuilder();
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(Cancel));
        while (await reader.ReadLineAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromMilliseconds(300), Cancel).ContinueWith(line => line.IsCompletedSuccessfully ? line.Result : null, Cancel, TaskContinuationOptions.None, TaskScheduler.Default) is { } line) text.AppendLine(line);
        return text.ToString();
    }

    private async Task<string> CreateTokenAsync(params string[] can)
    {
        var (status, body) = await HttpNode.SendAsync(_host!, HttpMethod.Post, "/v1/tokens", JsonSerializer.Serialize(new { name = "canary", can }), ("Authorization", $"Bearer {Owner}"));
        Assert.Equal(201, status);
        return (string)body!["token"]!;
    }

    private async Task<int> SendAsync(HttpMethod method, string path, object? body, string? key = null, string token = Owner)
    {
        using var request = new HttpRequestMessage(method, $"/v1/{path}") { Headers = { { "Authorization", $"Bearer {token}" } }, Content = body is null ? null : JsonContent.Create(body) };
        if (key is not null) request.Headers.Add("Idempotency-Key", key);
        using var response = await _host!.Http.SendAsync(request, Cancel);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        Assert.Empty(Found([text], Secrets));
        return (int)response.StatusCode;
    }

    /// <summary>Returns each text that has a secret, from a little before it.</summary>
    private static IEnumerable<string> Found(IEnumerable<string> texts, string[] secrets)
        => from text in texts
           from secret in secrets
           let at = text.IndexOf(secret, StringComparison.Ordinal)
           where at >= 0
           select $"{text[..Math.Min(at, 60)]} ... {text[Math.Max(0, at - 300)..Math.Min(text.Length, at + secret.Length + 20)]}";
}
