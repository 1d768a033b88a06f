using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Locking;

/// <summary>A silo and a front end as processes over PostgreSQL, and callers over HTTP, with or without a token, and with or without TLS on every connection.</summary>
internal sealed class HttpSide : LockSide
{
    private readonly TestAuthority _authority = new("bench");
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("bench-");
    private readonly PostgresServer _postgres;
    private readonly List<NodeProcess> _nodes = [];
    private HttpClient _http = new();

    private HttpSide(string name, PostgresServer postgres) => (Name, _postgres) = (name, postgres);

    internal override string Name { get; }

    internal override IReadOnlyList<(string Name, ServerProcess Process)> Servers => [("silo", _nodes[0]), ("front end", _nodes[1]), ("PostgreSQL", _postgres)];

    internal static async Task<HttpSide> StartAsync(PostgresServer postgres, string name, bool hasToken, bool hasTls, CancellationToken cancellationToken)
    {
        var side = new HttpSide(name, postgres);
        try
        {
            await side.StartAsync(hasToken, hasTls, cancellationToken);
            return side;
        }
        catch
        {
            await side.DisposeAsync();
            throw;
        }
    }

    internal override Task<ILocker> BeginAsync() => Task.FromResult<ILocker>(new Locker(_http));

    /// <summary>Sends forged tokens, each after the refusal of the one before.</summary>
    internal async Task ForgeAsync(CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            var token = $"act_{RandomNumberGenerator.GetHexString(16, lowercase: true)}_{new string('0', 64)}";
            using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/locks") { Headers = { Authorization = new("Bearer", token) } };
            using var answer = await _http.SendAsync(request, CancellationToken.None);
            if (answer.IsSuccessStatusCode) throw new InvalidOperationException("A forged token was accepted.");
        }
    }

    public override async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var node in Enumerable.Reverse(_nodes)) await node.DisposeAsync();
        _folder.Delete(recursive: true);
        _authority.Dispose();
    }

    private async Task StartAsync(bool hasToken, bool hasTls, CancellationToken cancellationToken)
    {
        var owner = new string('7', 64);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await _postgres.CreateDatabaseAsync($"http{(hasToken ? "_token" : "")}{(hasTls ? "_tls" : "")}", cancellationToken),
        };
        if (hasToken)
        {
            settings["Actors:Security:OwnerTokenFile"] = Path.Combine(_folder.FullName, "owner.token");
            await File.WriteAllTextAsync(settings["Actors:Security:OwnerTokenFile"], owner, cancellationToken);
        }

        _nodes.AddRange([NodeProcess.Silo(settings), NodeProcess.Web(settings)]);
        var address = new Uri(_nodes[1].Url);
        if (hasTls)
        {
            foreach (var (node, name) in _nodes.Zip(["silo", "web"]))
            {
                foreach (var (key, value) in new TlsFiles(_folder.FullName, name).Write(_authority.Issue($"spiffe://actors/{name}"), _authority.Pem).Settings) node.Set(key, value);
            }

            address = new Uri($"https://127.0.0.1:{LoopbackPorts.Next()}");
            _nodes[1].Set("Actors:Http:Urls", $"{_nodes[1].Url};{address}");
        }

        await Task.WhenAll(_nodes.Select(node => node.StartAsync(cancellationToken)));
        var trusted = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trusted.CustomTrustStore.ImportFromPem(_authority.Pem);
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = trusted } }) { BaseAddress = address };
        if (!hasToken) return;
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", owner);
        using var created = await _http.PostAsJsonAsync("/v1/tokens", new { name = "bench", can = new[] { "locks:write:*" }, days = 1 }, cancellationToken);
        var token = (await ReadAsync(created)).GetProperty("token").GetString();
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    private static async Task<JsonElement> ReadAsync(HttpResponseMessage answer)
    {
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? JsonDocument.Parse(text).RootElement : throw new InvalidOperationException($"{answer.StatusCode}: {text}");
    }

    private sealed class Locker(HttpClient http) : ILocker
    {
        public async Task<IAsyncDisposable> AcquireAsync(string name)
        {
            var leases = $"/v1/locks/{name}/leases";
            using var answer = await http.PostAsJsonAsync(leases, new { owner = "bench", ttlSeconds = 30 });
            var lease = await ReadAsync(answer);
            return new Hold(http, $"{leases}/{lease.GetProperty("leaseId").GetString()}", lease.GetProperty("fencingToken").GetInt64());
        }

        public long? TokenOf(IAsyncDisposable hold) => ((Hold)hold).Token;
    }

    private sealed record Hold(HttpClient Http, string Lease, long Token) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            using var answer = await Http.DeleteAsync(new Uri(Lease, UriKind.Relative));
            if (answer.StatusCode != HttpStatusCode.NoContent) throw new InvalidOperationException($"The release was answered with {answer.StatusCode}.");
        }
    }
}
