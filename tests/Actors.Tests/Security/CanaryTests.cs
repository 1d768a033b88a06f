using System.Text;
using System.Text.RegularExpressions;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Security;

/// <summary>Plants a canary at every entrance of a node, and looks for it at every exit with every right.</summary>
public sealed class CanaryTests : IAsyncLifetime
{
    private static readonly string SigningKey = Convert.ToBase64String("a-signing-key-of-32-bytes-or-more"u8);
    private static readonly string StorageKey = Convert.ToBase64String("a-storage-key-of-just-32-bytes.."u8);

    /// <summary>The canaries that each right must not show, besides those that nobody sees.</summary>
    private static readonly Dictionary<string, string[]> Withheld = new()
    {
        ["*:see:*"] = ["READ-", "OPERATE-"],
        ["*:read:*"] = ["OPERATE-"],
        ["*:write:*"] = [],
        ["*:operate:*"] = ["READ-"],
        ["cluster:write:*"] = ["READ-", "OPERATE-"],
        ["sagas:start:*"] = ["READ-", "OPERATE-"],
        ["signals:write:*"] = ["READ-", "OPERATE-"],
    };

    private readonly TempFolder _folder = new();
    private readonly Telltale _telltale = new();
    private readonly GuardedSagaNode _node = new();
    private readonly List<string> _secrets = ["HIDDEN-", GuardedNode.Owner, SigningKey, StorageKey];
    private readonly SortedSet<string> _leaks = [];

    public async ValueTask InitializeAsync()
    {
        var shop = typeof(Stock).Assembly;
        var file = _folder.Combine("actors.db");
        await _node.InitializeAsync(actors => actors.UseSqlite(file).AddEntities(shop).AddSagas(shop).AddJob<Unlock>(), silo =>
        {
            silo.Configuration["Actors:Outbound:SigningKeys:0"] = SigningKey;
            silo.Configuration["Actors:Storage:SecretKeys:0"] = StorageKey;
            silo.Configuration["Actors:Sagas:Secrets:api"] = "a/HIDDEN-setting";
            silo.Services.AddSingleton<ILoggerProvider>(_telltale);
            silo.Services.Configure<LoggerFilterOptions>(logging => logging.MinLevel = LogLevel.Debug);
        });
        _node.Host.Http.DefaultRequestHeaders.Add("traceparent", $"00-{_telltale.Trace}-00000000000000ca-01");
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _telltale.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [SecondTier]
    public async Task Secrets_are_found_nowhere_but_where_they_are_used()
    {
        Dictionary<string, string> tokens = [];
        foreach (var right in Withheld.Keys) tokens[right] = await _node.TokenAsync("caller", right);
        _secrets.AddRange(tokens.Values.Select(token => token.Split('_')[^1]));
        var entrances = new CanaryEntrances(_node);
        await entrances.PlantAsync();
        Search("owner", entrances.Replies);

        var exits = await CanaryExits.OfAsync(_node);
        foreach (var (right, token) in tokens) Search(right, await exits.GetAllAsync(token), Withheld[right]);
        var shown = await exits.GetAllAsync(GuardedNode.Owner);
        Search("owner", shown);
        Search("subscriber", [.. await exits.ReceiveAllAsync(), .. await exits.PullAllAsync()]);
        Search("telemetry", _telltale.Told);

        // The search would find nothing in exits that are empty.
        AssertHas(shown, "READ-state", "READ-retry", "READ-job", "READ-path", "OPERATE-lease", "\"code\":\"***\"");
        AssertHas(_telltale.Told, "log ", "metric ", "span ");
        await AssertUsableAsync();

        // Latin-1 keeps each byte.
        await _node.Host.DisposeAsync();
        var stored = Directory.GetFiles(_folder.Path).Select(file => $"file: {File.ReadAllText(file, Encoding.Latin1)}").ToList();
        AssertHas(stored, "entity/vault");
        Search("database", stored);
        Assert.True(_leaks.Count == 0, string.Join('\n', _leaks));
    }

    private static void AssertHas(IEnumerable<string> texts, params string[] parts)
        => Assert.All(parts, part => Assert.Contains(texts, text => text.Contains(part, StringComparison.Ordinal)));

    /// <summary>Services get the secrets that are meant for them, and code in the cluster can read them.</summary>
    private async Task AssertUsableAsync()
    {
        var sent = _node.Service.Requests.Select(request => $"{request.Headers.GetValueOrDefault("Key")} {request.Body}");
        AssertHas(sent, "HIDDEN-setting", "HIDDEN-input", "HIDDEN-retry", "HIDDEN-webhook-header");
        await _node.Host.RestartAsync();
        var vault = await _node.Host.Client.Entities.Get<Vault>("3").DescribeAsync(TestContext.Current.CancellationToken);
        Assert.Equal("HIDDEN-subscription", vault!.State.Code);
    }

    private void Search(string reader, IEnumerable<string> texts, params string[] withheld)
    {
        var canary = new Regex($"({string.Join('|', _secrets.Concat(withheld).Select(Regex.Escape))})[a-z-]*");
        foreach (var text in texts.Where(text => canary.IsMatch(text)))
        {
            var found = canary.Matches(text).Select(match => match.Value).Distinct();
            _leaks.Add($"{reader} finds {string.Join(", ", found)} in {text.Split(':')[0]}");
        }
    }
}
