using System.Text.Json.Nodes;
using Actors.Security;
using Actors.Testing;
using Actors.Tests.Requests;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Tests.Security;

/// <summary>A node that trusts the tokens of an issuer, and the issuer.</summary>
public sealed class IssuerNode : IAsyncLifetime
{
    internal const string Issuer = "https://login.example.com";

    private readonly string _file = Path.GetTempFileName();
    private ActorsTestHost? _host;

    internal RsaSecurityKey Key { get; private set; } = TestTokens.Key(TestKey.First, "one");

    internal RsaSecurityKey ShortKey { get; } = TestTokens.Key(TestKey.TooShort, "short");

    internal string LastRefusal
        => _host!.Services.GetFakeLogCollector().GetSnapshot().Last(line => line.Category == typeof(CallerRefusals).FullName).Message;

    public async ValueTask InitializeAsync()
    {
        // As Kubernetes mounts it. Windows lets only privileged users create links.
        var keysFile = OperatingSystem.IsWindows() ? _file : File.CreateSymbolicLink($"{_file}.link", _file).FullName;
        Publish(Key, ShortKey);
        _host = await ActorsTestHost.StartAsync(_ => { }, silo =>
        {
            silo.Configuration["Actors:Security:Issuers:0:Issuer"] = Issuer;
            silo.Configuration["Actors:Security:Issuers:0:KeysFile"] = keysFile;
            silo.Configuration["Actors:Security:Issuers:0:Grants:0:To"] = "reports";
            silo.Configuration["Actors:Security:Issuers:0:Grants:0:Can:0"] = "locks:see:*";
            silo.Services.AddFakeLogging();
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _host!.DisposeAsync();
        File.Delete($"{_file}.link");
        File.Delete(_file);
    }

    internal void WriteHalf() => File.WriteAllText(_file, """{"keys":[{"kty":""");

    internal void Rotate()
    {
        Key = TestTokens.Key(TestKey.Second, "two");
        Publish(Key, ShortKey);
    }

    internal async Task<int> ListLocksAsync(string token)
        => (await HttpNode.SendAsync(_host!, HttpMethod.Get, "/v1/locks", null, ("Authorization", $"Bearer {token}"))).Status;

    internal async Task<string?> NameAsync(string token)
        => (string?)(await HttpNode.SendAsync(_host!, HttpMethod.Get, "/v1/caller", null, ("Authorization", $"Bearer {token}"))).Body!["name"];

    private void Publish(params RsaSecurityKey[] keys)
    {
        var set = new JsonWebKeySet();
        foreach (var key in keys) set.Keys.Add(JsonWebKeyConverter.ConvertFromRSASecurityKey(new RsaSecurityKey(key.Rsa.ExportParameters(false)) { KeyId = key.KeyId }));
        File.WriteAllText(_file, System.Text.Json.JsonSerializer.Serialize(set.Keys.Select(key => new { kty = key.Kty, kid = key.Kid, n = key.N, e = key.E })).Insert(0, "{\"keys\":") + "}");
    }
}

/// <summary>The attacks are named after the sections of RFC 8725.</summary>
public sealed class IssuerTests(IssuerNode node) : IClassFixture<IssuerNode>
{
    public static TheoryData<string, Func<IssuerNode, string>> Attacks => new()
    {
        { "2.1 the algorithm 'none'", _ => TestTokens.Create(null, IssuerNode.Issuer, "actors", claims: [("sub", "orders"), ("scope", "locks:see:*")]) },
        { "2.1 the public key as a shared secret", node => Token(node, with: TestTokens.Confused(node.Key)) },
        { "3.1 another algorithm", node => Token(node, with: new SigningCredentials(node.Key, SecurityAlgorithms.RsaSha512)) },
        { "3.2 a short key", node => Token(node, with: TestTokens.Rs256(node.ShortKey)) },
        { "3.8 another issuer", node => Token(node, issuer: "https://evil.example.com") },
        { "3.8 another key of the same name", node => Token(node, with: TestTokens.Forged("one")) },
        { "3.9 another audience", node => Token(node, audience: "billing") },
        { "3.10 a key in the token", node => Token(node, with: TestTokens.Forged("new"), header: ("jku", "https://evil.example.com/keys")) },
        { "3.1 the algorithm 'None'", node => Unsigned(node, "None") },
        { "3.1 the algorithm 'NONE'", node => Unsigned(node, "NONE") },
        { "3.1 the modulus as a shared secret", node => Token(node, with: new(new SymmetricSecurityKey(node.Key.Rsa.ExportParameters(false).Modulus) { KeyId = node.Key.KeyId }, "HS256")) },
        { "3.3 no signature", node => Unsigned(node, "RS256") },
        { "3.3 a signature that is cut off", node => Token(node)[..^8] },
        { "3.3 the signature of another token", node => TestTokens.WithSignature(Token(node), Token(node, subject: "other").Split('.')[2]) },
        { "3.8 the issuer with a slash", node => Token(node, issuer: $"{IssuerNode.Issuer}/") },
        { "3.8 no issuer", node => Without(node, "iss") },
        { "3.8 no subject", node => Without(node, "sub") },
        { "3.9 a longer audience", node => Token(node, audience: "actors-test") },
        { "3.9 no audience", node => Without(node, "aud") },
        { "3.10 a key without an id", node => Token(node, with: TestTokens.Forged(null)) },
        { "3.10 a path as the id of the key", node => Token(node, with: TestTokens.Forged("../../dev/null")) },
        { "3.10 the key itself in the token", WithOwnKey },
        { "3.12 an ID token, whose audience is a client", node => Token(node, audience: "web-shop", scope: "openid") },
        { "3.12 a token that a service has signed", node => Token(node, issuer: "orders", with: TestTokens.Forged("one")) },
        { "a token without a beginning for longer than allowed", node => Without(node, Token(node, to: 60 * 25), "iat", "nbf") },
        { "the last minutes of a token for a year", node => Token(node, from: -60 * 24 * 365) },
        { "an unknown critical header", node => Token(node, header: ("crit", new[] { "exp2" })) },
        { "an expired token", node => Token(node, from: -120, to: -60) },
        { "a token for later", node => Token(node, from: 60, to: 120) },
        { "a token for a year that will be issued then", node => Token(node, to: 60 * 24 * 365, issued: (60 * 24 * 365) - 5) },
        { "a token for ever", node => Token(node, to: null) },
        { "a token for longer than allowed", node => Token(node, to: 60 * 25) },
        { "an encrypted token", _ => TestTokens.Encrypted },
        { "a changed right", node => TestTokens.Change(Token(node, scope: "locks:see:other"), "locks:see:other", "locks:see:*") },
    };

    [Theory]
    [MemberData(nameof(Attacks), DisableDiscoveryEnumeration = true)]
    public async Task An_attack_does_not_get_in(string attack, Func<IssuerNode, string> forge) => Assert.True(await node.ListLocksAsync(forge(node)) == 401, attack);

    public static TheoryData<string, Func<IssuerNode, string>> RealTokens => new()
    {
        { "a managed identity of Entra", node => Token(node, from: -5, to: 60 * 24) },
        { "24 hours and 5 minutes from now", node => Token(node, to: (60 * 24) + 5) },
        { "no 'kid'", node => Token(node, with: TestTokens.Rs256(new RsaSecurityKey(node.Key.Rsa.ExportParameters(true)))) },
        { "no 'iat' and no 'nbf'", node => Without(node, Token(node), "iat", "nbf") },
    };

    public static TheoryData<string, Func<IssuerNode, string>> Rules => new()
    {
        { "Its audience is 'billing', not 'actors'", node => Token(node, audience: "billing") },
        { "Its issuer 'https://other.example.com' is not in", node => Token(node, issuer: "https://other.example.com") },
        { "LifetimeMax", node => Token(node, to: 60 * 25) },
        { "It expired", node => Token(node, from: -120, to: -60) },
        { "It is not valid yet", node => Token(node, from: 60, to: 120) },
        { "It has no 'exp'", node => Token(node, to: null) },
        { "Its 'sub'", node => Without(node, "sub") },
        { "Its algorithm is 'RS512'", node => Token(node, with: new SigningCredentials(node.Key, SecurityAlgorithms.RsaSha512)) },
        { "fewer than 2048 bits", node => Token(node, with: TestTokens.Rs256(node.ShortKey)) },
        { "no key with the id 'new'", node => Token(node, with: TestTokens.Forged("new")) },
        { "Its signature", node => Token(node, with: TestTokens.Forged(node.Key.KeyId)) },
    };

    [Theory]
    [MemberData(nameof(RealTokens), DisableDiscoveryEnumeration = true)]
    public async Task A_token_as_real_issuers_make_it_is_accepted(string kind, Func<IssuerNode, string> create)
        => Assert.True(await node.ListLocksAsync(create(node)) == 200, kind);

    [Theory]
    [MemberData(nameof(Rules), DisableDiscoveryEnumeration = true)]
    public async Task The_log_names_the_rule_that_refused_a_token_but_not_the_token(string rule, Func<IssuerNode, string> create)
    {
        var token = create(node);
        Assert.Equal(401, await node.ListLocksAsync(token));
        Assert.Contains(rule, node.LastRefusal, StringComparison.Ordinal);
        Assert.All(token.Split('.'), part => Assert.DoesNotContain(part, node.LastRefusal, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_file_without_keys_stops_the_start()
    {
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Security:Issuers:0:Issuer"] = IssuerNode.Issuer;
            silo.Configuration["Actors:Security:Issuers:0:KeysFile"] = Path.Combine(Support.Repository.Root, "LICENSE");
        }));
        Assert.Contains("Actors__Security__Issuers__0__KeysFile", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_has_the_rights_of_its_scope_and_of_the_settings()
    {
        Assert.Equal(200, await node.ListLocksAsync(Token(node)));
        Assert.Equal(403, await node.ListLocksAsync(Token(node, scope: "openid locks:see:orders.* locks:wirte:*")));
        Assert.Equal(200, await node.ListLocksAsync(Token(node, scope: "openid", subject: "reports")));
        node.WriteHalf();
        Assert.Equal(200, await node.ListLocksAsync(Token(node)));
        node.Rotate();
        Assert.Equal(200, await node.ListLocksAsync(Token(node)));
    }

    /// <summary>Names of our own tokens have no '/'.</summary>
    [Fact]
    public async Task A_caller_has_a_name_that_no_other_issuer_or_token_can_give()
    {
        Assert.Equal($"{IssuerNode.Issuer}/owner", await node.NameAsync(Token(node, subject: "owner")));
        Assert.Equal($"{IssuerNode.Issuer}/a%2Fb", await node.NameAsync(Token(node, subject: "a/b")));
        Assert.Equal(401, await node.ListLocksAsync(Token(node, subject: new string('x', 256))));
    }

    private static string Unsigned(IssuerNode node, string algorithm)
        => $"{Base64UrlEncoder.Encode($$"""{"alg":"{{algorithm}}","kid":"{{node.Key.KeyId}}"}""")}.{Token(node).Split('.')[1]}.";

    private static string Without(IssuerNode node, string claim) => Without(node, Token(node), [claim]);

    private static string Without(IssuerNode node, string token, params string[] claims)
    {
        var body = JsonNode.Parse(Base64UrlEncoder.Decode(token.Split('.')[1]))!.AsObject();
        foreach (var claim in claims) Assert.True(body.Remove(claim));
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(body.ToJsonString(), TestTokens.Rs256(node.Key));
    }

    private static string WithOwnKey(IssuerNode node)
    {
        var key = TestTokens.Key(TestKey.Stranger, "own");
        var shown = JsonWebKeyConverter.ConvertFromRSASecurityKey(key);
        return Token(node, with: TestTokens.Rs256(key), header: ("jwk", new Dictionary<string, object> { ["kty"] = shown.Kty, ["n"] = shown.N, ["e"] = shown.E }));
    }

    private static string Token(
        IssuerNode node, string issuer = IssuerNode.Issuer, string audience = "actors", string scope = "locks:see:*", string subject = "orders", int from = 0, int? to = 10,
        SigningCredentials? with = null, (string Name, object Value)? header = null, int? issued = null)
        => TestTokens.Create(with ?? TestTokens.Rs256(node.Key), issuer, audience, from, to, header, issued, ("sub", subject), ("scope", scope));
}
