using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Tests.Security;

/// <summary>An issuer with OpenID Connect discovery, a private authority, and keys that only callers with a token may read, as Kubernetes has.</summary>
[SecondTier]
public sealed class DiscoveryTests : IAsyncLifetime
{
    private const string Credential = "of-the-pod";

    private readonly TempFolder _folder = new();
    private readonly List<ECDsaSecurityKey> _keys = [NewKey("one")];
    private WebApplication? _issuer;
    private int _fetches;
    private RequestDelegate? _outage;

    private string Issuer => _issuer!.Urls.Single();

    public async ValueTask InitializeAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Private", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllTextAsync(PathOf("ca.crt"), certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(PathOf("token"), $"{Credential}\n");

        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)));
        _issuer = builder.Build();
        _issuer.Use((context, next) => (_outage ?? next)(context));
        _issuer.Use((context, next) => context.Request.Headers.Authorization == $"Bearer {Credential}" ? next(context) : Task.FromResult(context.Response.StatusCode = 401));
        _issuer.MapGet("/.well-known/openid-configuration", () => new { issuer = Issuer, jwks_uri = $"{Issuer}/keys" });
        _issuer.MapGet("/keys", () => new { fetch = Interlocked.Increment(ref _fetches), keys = _keys.Select(JsonWebKeyConverter.ConvertFromECDsaSecurityKey).Select(one => new { kty = one.Kty, kid = one.Kid, crv = one.Crv, x = one.X, y = one.Y }) });
        await _issuer.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _issuer!.StopAsync();
        await _issuer.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Its_tokens_have_rights_and_new_keys_are_accepted()
    {
        await using var host = await StartAsync();
        Assert.Equal(200, await ListLocksAsync("scope", "openid locks:see:*"));
        Assert.Equal(200, await ListLocksAsync("scp", "locks:see:*"));
        Assert.Equal(200, await ListLocksAsync("roles", new[] { "Reader", "locks:see:*" }));
        Assert.Equal(403, await ListLocksAsync("groups", "locks:see:*"));
        _keys.Insert(0, NewKey("two"));
        Assert.Equal(200, await ListLocksAsync("scope", "locks:see:*"));

        async Task<int> ListLocksAsync(string claim, object value)
        {
            var token = TestTokens.Create(new SigningCredentials(_keys[0], SecurityAlgorithms.EcdsaSha256), Issuer, "actors", claims: [("sub", "orders"), (claim, value)]);
            return (await HttpNode.SendAsync(host, HttpMethod.Get, "/v1/locks", null, ("Authorization", $"Bearer {token}"))).Status;
        }
    }

    [Fact]
    public async Task RFC_8725_3_2_a_signature_of_zeros_does_not_get_in()
    {
        await using var host = await StartAsync();
        Assert.Equal(200, await StatusAsync(host, Token(_keys[0])));
        Assert.Equal(401, await StatusAsync(host, TestTokens.WithSignature(Token(_keys[0]), Base64UrlEncoder.Encode(new byte[64]))));
    }

    [Fact]
    public async Task API4_unknown_keys_do_not_flood_the_issuer()
    {
        await using var host = await StartAsync();
        for (var i = 0; i < 90; i++) Assert.Equal(401, await StatusAsync(host, Token(NewKey($"unknown-{i}"))));

        // At the start, for the first unknown key, and then every 30 seconds.
        Assert.InRange(_fetches, 1, 5);
    }

    [Fact]
    public async Task A_withdrawn_key_is_refused_after_five_minutes()
    {
        await using var host = await StartAsync();
        var token = Token(_keys[0]);
        Assert.Equal(200, await StatusAsync(host, token));
        _keys[0] = NewKey("two");
        await host.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(401, await StatusAsync(host, token));
    }

    [Fact]
    public async Task Keys_are_not_read_without_TLS()
    {
        _outage = context => context.Response.WriteAsJsonAsync(
            new { issuer = Issuer, jwks_uri = Issuer.Replace("https:", "http:", StringComparison.Ordinal) });
        await using var host = await StartAsync();
        Assert.Equal(503, await StatusAsync(host, Token(_keys[0])));
        var log = host.Services.GetFakeLogCollector().GetSnapshot();
        Assert.Contains(log, line => line.Message.Contains("is not an https:// address", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("silence")]
    [InlineData("<html>")]
    public async Task Known_keys_work_while_the_issuer_fails(string answer)
    {
        await using var host = await StartAsync();
        Assert.Equal(200, await StatusAsync(host, Token(_keys[0])));
        _outage = context => answer == "silence" ? StaySilent(context) : context.Response.WriteAsync(answer);
        await host.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(200, await StatusAsync(host, Token(_keys[0])));
        Assert.Equal(401, await StatusAsync(host, Token(NewKey("unknown"))));
    }

    [Theory]
    [InlineData("""{"error":"temporarily_unavailable"}""", 200)]
    [InlineData("""{"keys":null}""", 200)]
    [InlineData("""{"keys":[]}""", 401)]
    public async Task Only_a_key_set_replaces_the_known_keys(string answer, int status)
    {
        await using var host = await StartAsync();
        Assert.Equal(200, await StatusAsync(host, Token(_keys[0])));
        _outage = context => context.Response.WriteAsync(context.Request.Path == "/keys" ? answer : $$"""{"jwks_uri":"{{Issuer}}/keys"}""");
        await host.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(status, await StatusAsync(host, Token(_keys[0])));
        var log = host.Services.GetFakeLogCollector().GetSnapshot();
        Assert.Equal(status == 200, log.Any(line => line.Message.Contains("cannot be read from", StringComparison.Ordinal)));
    }

    [Fact]
    public void Only_a_key_set_replaces_the_keys_of_a_file()
    {
        var log = new Microsoft.Extensions.Logging.Testing.FakeLogger();
        var file = new Actors.Security.KeysFile(PathOf("keys.json"), log);
        var key = JsonWebKeyConverter.ConvertFromECDsaSecurityKey(_keys[0]);
        File.WriteAllText(PathOf("keys.json"), $$"""{"keys":[{"kty":"EC","crv":"P-256","x":"{{key.X}}","y":"{{key.Y}}"}]}""");
        Assert.Single(file.Read());
        File.WriteAllText(PathOf("keys.json"), """{"error":"temporarily_unavailable"}""");
        Assert.Single(file.Read());
        Assert.Equal(1, log.Collector.Count);
    }

    [Fact]
    public async Task An_issuer_that_has_never_answered_gives_503_and_no_endless_wait()
    {
        _outage = StaySilent;
        await using var host = await StartAsync();
        var status = StatusAsync(host, Token(_keys[0]));
        await Eventually.StepAsync(() => status.IsCompleted, () => host.AdvanceAsync(TimeSpan.FromSeconds(5)));
        Assert.Equal(503, await status);

        _outage = null;
        await Eventually.StepAsync(
            async () => await StatusAsync(host, Token(_keys[0])) == 200, () => host.AdvanceAsync(TimeSpan.FromSeconds(30)));
    }

    private Task StaySilent(HttpContext context) => Task.Delay(TimeSpan.FromMinutes(5), _issuer!.Lifetime.ApplicationStopping);

    private Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(silo: silo =>
    {
        silo.Configuration["Actors:Security:Issuers:0:Issuer"] = Issuer;
        silo.Configuration["Actors:Security:Issuers:0:AuthoritiesFile"] = PathOf("ca.crt");
        silo.Configuration["Actors:Security:Issuers:0:TokenFile"] = PathOf("token");
        silo.Services.AddFakeLogging();
    });

    private string Token(ECDsaSecurityKey key) => TestTokens.Create(new SigningCredentials(key, SecurityAlgorithms.EcdsaSha256), Issuer, "actors", claims: [("sub", "orders")]);

    private static async Task<int> StatusAsync(ActorsTestHost host, string token)
        => (await HttpNode.SendAsync(host, HttpMethod.Get, "/v1/caller", null, ("Authorization", $"Bearer {token}"))).Status;

    private string PathOf(string file) => _folder.Combine(file);

    private static ECDsaSecurityKey NewKey(string id) => new(ECDsa.Create(ECCurve.NamedCurves.nistP256)) { KeyId = id };
}
