using System.Text.Json;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Tests.Security;

/// <summary>The services "orders" and "billing", each with a token that allows no more than its own name, and a key of "orders" that the tests can sign with.</summary>
public sealed class TwoServices : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly List<IHost> _running = [];

    internal GuardedNode Node { get; } = new();

    internal ServiceTokens Orders { get; private set; } = null!;

    internal ServiceTokens Billing { get; private set; } = null!;

    internal string OrdersToken { get; private set; } = "";

    internal string BillingToken { get; private set; } = "";

    internal RsaSecurityKey Key { get; } = TestTokens.Key(TestKey.First);

    internal RsaSecurityKey BillingKey { get; } = TestTokens.Key(TestKey.Second);

    public async ValueTask InitializeAsync()
    {
        await Node.InitializeAsync();
        (Orders, OrdersToken) = await StartAsync("orders");
        (Billing, BillingToken) = await StartAsync("billing");
        await PublishAsync("orders", Key);
        await PublishAsync("billing", BillingKey);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _running) await host.StopAsync();
        await Node.DisposeAsync();
        _folder.Dispose();
    }

    internal async Task<(int Status, string? Code)> AcceptAsync(string token)
    {
        var (status, body) = await Node.SendAsync(BillingToken, HttpMethod.Post, "/v1/services/billing/tokens", JsonSerializer.Serialize(new { token }));
        return (status, (string?)(body!["code"] ?? body["service"]));
    }

    private async Task<(ServiceTokens Tokens, string Token)> StartAsync(string name)
    {
        var token = await Node.TokenAsync(name, $"services:write:{name}", "services:see:*");
        var file = _folder.Combine(name);
        await File.WriteAllTextAsync(file, token);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Actors:ServiceTokens:Url"] = Node.Host.Http.BaseAddress!.AbsoluteUri;
        builder.Configuration["Actors:ServiceTokens:TokenFile"] = file;
        builder.Services.AddServiceTokens(name);
        var host = builder.Build();
        _running.Add(host);
        await host.StartAsync();
        return (host.Services.GetRequiredService<ServiceTokens>(), token);
    }

    private async Task PublishAsync(string service, RsaSecurityKey key)
    {
        var (status, body) = await Node.SendAsync(GuardedNode.Owner, HttpMethod.Post, $"/v1/services/{service}/keys", JsonSerializer.Serialize(new { publicKey = key.Rsa.ExportSubjectPublicKeyInfoPem() }));
        Assert.True(status == 201, $"{body}");
        key.KeyId = (string)body!["id"]!;
    }
}

/// <summary>The attacks are named after the sections of RFC 8725.</summary>
public sealed class ServiceTokensTests(TwoServices services) : IClassFixture<TwoServices>
{
    public static TheoryData<string, Func<TwoServices, string>> Attacks => new()
    {
        { "2.1 the algorithm 'none'", _ => TestTokens.Create(null, "orders", "billing", claims: ("jti", "1")) },
        { "2.1 the public key as a shared secret", services => Token(services, with: TestTokens.Confused(services.Key)) },
        { "3.1 another algorithm", services => Token(services, with: new SigningCredentials(services.Key, SecurityAlgorithms.RsaSha512)) },
        { "3.8 the key of another service", services => Token(services, with: TestTokens.Rs256(services.BillingKey)) },
        { "3.8 another key under a known id", services => Token(services, with: TestTokens.Forged(services.Key.KeyId)) },
        { "3.8 a service without keys", services => Token(services, issuer: "shipping") },
        { "3.8 a path as the service", services => Token(services, issuer: "../tokens") },
        { "3.8 a parent folder as the service", services => Token(services, issuer: "..") },
        { "3.9 a token for another service", services => Token(services, audience: "shipping") },
        { "3.10 a key in the token", services => Token(services, with: TestTokens.Forged("new"), header: ("jku", "https://evil.example.com/keys")) },
        { "an unknown critical header", services => Token(services, header: ("crit", new[] { "exp2" })) },
        { "an expired token", services => Token(services, from: -10, to: -5) },
        { "a token for a year that will be issued then", services => Token(services, to: 60 * 24 * 365, issued: (60 * 24 * 365) - 5) },
        { "a token for ever", services => Token(services, to: null) },
        { "a token for a day", services => Token(services, to: 60 * 24) },
        { "a changed audience", services => TestTokens.Change(Token(services, audience: "shipping"), "shipping", "billing") },
        { "an encrypted token", _ => TestTokens.Encrypted },
        { "no token", _ => "orders" },
    };

    [Theory]
    [MemberData(nameof(Attacks), DisableDiscoveryEnumeration = true)]
    public async Task An_attack_does_not_get_in(string attack, Func<TwoServices, string> forge)
    {
        Assert.True(await services.Billing.VerifyAsync(forge(services), cancellationToken: TestContext.Current.CancellationToken) is null, attack);
        Assert.Equal((422, "invalid-token"), await services.AcceptAsync(forge(services)));
    }

    [Fact]
    public async Task A_service_finds_out_who_calls_it()
    {
        var (token, cancel) = (services.Orders.CreateFor("billing"), TestContext.Current.CancellationToken);
        Assert.Equal("orders", await services.Billing.VerifyAsync(token, cancellationToken: cancel));
        Assert.Equal("orders", await services.Billing.VerifyAsync(token, cancellationToken: cancel));
        Assert.Equal("orders", await services.Billing.VerifyAsync(token, once: true, cancel));
        Assert.Null(await services.Billing.VerifyAsync(token, once: true, cancel));
        Assert.Null(await services.Orders.VerifyAsync(token, cancellationToken: cancel));
        Assert.Equal(401, (await services.Node.SendAsync(token, HttpMethod.Get, "/v1/locks")).Status);
    }

    [Fact]
    public async Task Tokens_of_an_old_key_are_valid_beside_those_of_the_new_one()
    {
        var cancel = TestContext.Current.CancellationToken;
        var old = services.Orders.CreateFor("billing");
        await services.Orders.RotateAsync(TimeSpan.FromHours(1), cancel);
        var rotated = services.Orders.CreateFor("billing");
        Assert.NotEqual(new JsonWebToken(old).Kid, new JsonWebToken(rotated).Kid);
        Assert.Equal("orders", await services.Billing.VerifyAsync(rotated, cancellationToken: cancel));
        Assert.Equal("orders", await services.Billing.VerifyAsync(old, cancellationToken: cancel));
    }

    [Fact]
    public async Task A_token_that_is_sent_64_times_at_once_is_accepted_once()
    {
        var token = services.Orders.CreateFor("billing");
        var replies = await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => services.AcceptAsync(token)));
        Assert.Equal((200, "orders"), Assert.Single(replies, reply => reply.Status == 200));
        Assert.Equal(63, replies.Count(reply => reply == (422, "invalid-token")));
    }

    [Fact]
    public async Task A_service_cannot_publish_keys_or_use_up_tokens_of_another()
    {
        var key = JsonSerializer.Serialize(new { publicKey = TestTokens.Key(TestKey.Stranger).Rsa.ExportSubjectPublicKeyInfoPem() });
        Assert.Equal(403, (await services.Node.SendAsync(services.BillingToken, HttpMethod.Post, "/v1/services/orders/keys", key)).Status);
        Assert.Equal(403, (await services.Node.SendAsync(services.BillingToken, HttpMethod.Delete, $"/v1/services/orders/keys/{services.Key.KeyId}")).Status);
        Assert.Equal(403, (await services.Node.SendAsync(services.OrdersToken, HttpMethod.Post, "/v1/services/billing/tokens", """{"token":"x"}""")).Status);
        Assert.Equal(404, (await services.Node.SendAsync(GuardedNode.Owner, HttpMethod.Post, "/v1/entities/service-keys/orders/commands/publish", "{}")).Status);
    }

    [Fact]
    public async Task Only_public_keys_of_a_safe_size_are_published()
    {
        var safe = TestTokens.Key(TestKey.Stranger).Rsa;
        foreach (var key in new[] { safe.ExportPkcs8PrivateKeyPem(), safe.ExportRSAPublicKeyPem(), TestTokens.Key(TestKey.TooShort).Rsa.ExportSubjectPublicKeyInfoPem(), "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----", "" })
        {
            var (status, body) = await services.Node.SendAsync(services.OrdersToken, HttpMethod.Post, "/v1/services/orders/keys", JsonSerializer.Serialize(new { publicKey = key }));
            Assert.True(status == 400, key);
            Assert.Contains("openssl", (string)body!["detail"]!, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_used_token_is_refused_after_a_crash_and_when_it_is_no_longer_remembered()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var key = TestTokens.Key(TestKey.First);
        var publish = JsonSerializer.Serialize(new { publicKey = key.Rsa.ExportSubjectPublicKeyInfoPem() });
        key.KeyId = (string)(await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/services/orders/keys", publish)).Body!["id"]!;
        var body = JsonSerializer.Serialize(new { token = TestTokens.Create(TestTokens.Rs256(key), "orders", "billing", claims: ("jti", "1")) });
        Assert.Equal(200, await AcceptAsync());
        await host.RestartAsync(crash: true);
        Assert.Equal(422, await AcceptAsync());
        await host.AdvanceAsync(TimeSpan.FromMinutes(10));
        Assert.Equal(422, await AcceptAsync());

        async Task<int> AcceptAsync() => (await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/services/billing/tokens", body)).Status;
    }

    private static string Token(
        TwoServices services, string issuer = "orders", string audience = "billing", int from = 0, int? to = 5, SigningCredentials? with = null, (string Name, object Value)? header = null, int? issued = null)
        => TestTokens.Create(with ?? TestTokens.Rs256(services.Key), issuer, audience, from, to, header, issued, ("jti", Guid.NewGuid().ToString()));
}
