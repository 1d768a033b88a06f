using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Security;

/// <summary>An application with a cookie login of its own, an owner's token, and a CORS policy for a partner's pages.</summary>
public sealed class HostWithLogin : IAsyncLifetime
{
    internal const string Partner = "https://partner.example";
    internal const string OwnerToken = "0123456789abcdef0123456789abcdef";

    private readonly string _ownerFile = Path.GetTempFileName();
    private WebApplication _app = null!;

    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseCookies = false });

    internal TestClock Clock { get; } = new();

    /// <summary>A right that the application has taken from its users.</summary>
    internal string? Withdrawn { get; set; }

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_ownerFile, OwnerToken);
        var builder = WebApplication.CreateBuilder(
        [
            "--Actors:Http:Urls=http://127.0.0.1:0", "--Actors:Storage:Provider=Memory", "--Actors:Client:AttemptTimeout=00:00:30",
            $"--Actors:Security:OwnerTokenFile={_ownerFile}",
        ]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer();
        TestTime.Prepare(builder.Services.AddSingleton<TimeProvider>(Clock));
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddCookie();
        builder.Services.AddCors(cors => cors.AddDefaultPolicy(policy => policy.WithOrigins(Partner)));
        builder.Services.AddActorsUsers(user => user.FindAll("can").Where(claim => claim.Value != Withdrawn)
            .Select(claim => claim.Value is "throw" ? throw new IOException() : claim.Value));
        _app = builder.Build();
        _app.Use((context, next) =>
        {
            // As applications do to add a claim. ASP.NET Core then forgets when the login ends.
            if (context.Request.Headers.ContainsKey("Tenant")) context.User = new ClaimsPrincipal(context.User.Identities);
            return next(context);
        });
        _app.MapActorsApi();
        _app.MapGet("/login", (HttpContext context, string id, string[] can) =>
        {
            Claim[] claims = [new("sub", id), new(ClaimTypes.Name, "Same Name"), .. can.Select(right => new Claim("can", right))];
            return context.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity(claims, "test")));
        });
        await _app.StartAsync();
        Http.BaseAddress = new Uri(_app.Urls.First());
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
        File.Delete(_ownerFile);
    }
}

[Collection(LongestFirst.Mark + nameof(HostUserTests))]
public sealed class HostUserTests(HostWithLogin host) : IClassFixture<HostWithLogin>
{
    private static readonly object Permit = new { key = "k", limit = 1000, periodSeconds = 1 };

    [Fact]
    public async Task A_caller_who_is_not_signed_in_is_refused()
        => Assert.Equal(401, (await SendAsync(HttpMethod.Get, "/v1/cluster", null)).Status);

    [Theory]
    [InlineData(403)]
    [InlineData(403, "rate-limit:write:*")]
    [InlineData(403, "rate-limits:see:*", "rate-limits:write:other", "locks:write:*")]
    [InlineData(200, "misspelt", "rate-limits:write:search")]
    public async Task A_user_may_do_only_what_a_right_allows(int status, params string[] rights)
    {
        var user = await SignInAsync("alice", rights);

        Assert.Equal(status, (await SendAsync(HttpMethod.Post, "/v1/rate-limits/search/permits", Permit, user)).Status);
    }

    [Fact]
    public async Task A_rights_callback_that_throws_has_changed_nothing()
    {
        var (status, problem) = await SendAsync(HttpMethod.Get, "/v1/cluster", null, await SignInAsync("alice", "throw"));

        Assert.Equal((500, "handler-failed"), (status, (string?)problem!["code"]));
    }

    [Theory]
    [InlineData("owner", "user/owner")]
    [InlineData("a/b%2F", "user/a%2Fb%252F")]
    [InlineData(" ", null)]
    [InlineData("a\nb", null)]
    public async Task A_users_name_is_never_that_of_another_caller(string id, string? name)
    {
        var (status, body) = await SendAsync(HttpMethod.Get, "/v1/caller", null, await SignInAsync(id));

        Assert.Equal((name is null ? 401 : 200, name), (status, (string?)body!["name"]));
    }

    [Fact]
    public async Task A_user_cannot_release_the_lease_of_another_with_the_same_display_name()
    {
        var (alice, bob) = (await SignInAsync("alice", "locks:write:*"), await SignInAsync("bob", "locks:write:*"));
        var (_, lease) = await SendAsync(HttpMethod.Post, "/v1/locks/own/leases", new { owner = "alice", ttlSeconds = 600 }, alice);
        var path = $"/v1/locks/own/leases/{lease!["leaseId"]}";

        Assert.Equal(403, (await SendAsync(HttpMethod.Delete, path, null, bob)).Status);
        Assert.Equal(200, (await SendAsync(HttpMethod.Put, path, null, alice)).Status);
    }

    [Theory]
    [InlineData(200, "Sec-Fetch-Site: same-origin")]
    [InlineData(403, "Sec-Fetch-Site: cross-site", "Origin: https://other.example")]
    [InlineData(403, "Sec-Fetch-Site: same-site")]
    [InlineData(403, "Origin: https://other.example")]
    [InlineData(401, "Sec-Fetch-Site: cross-site", $"Origin: {HostWithLogin.Partner}")]
    [InlineData(401, $"Origin: {HostWithLogin.Partner}")]
    [InlineData(401, $"Origin: {HostWithLogin.Partner}", "Authorization: Bearer anything")]
    public async Task A_cookie_does_not_count_for_a_page_of_another_site(int status, params string[] headers)
    {
        var user = await SignInAsync("alice", "*:write:*");

        Assert.Equal(status, (await SendAsync(HttpMethod.Post, "/v1/rate-limits/search/permits", Permit, [user, .. headers])).Status);
    }

    [Theory]
    [InlineData(HostWithLogin.OwnerToken, "owner")]
    [InlineData("a-token-of-the-host", "user/alice")]
    [InlineData($"act_0123456789abcdef_{HostWithLogin.OwnerToken}{HostWithLogin.OwnerToken}", null)]
    public async Task Only_a_token_of_ours_counts_more_than_the_user(string token, string? name)
    {
        var (_, body) = await SendAsync(HttpMethod.Get, "/v1/caller", null, await SignInAsync("alice"), $"Authorization: Bearer {token}");

        Assert.Equal(name, (string?)body!["name"]);
    }

    [Fact]
    public async Task A_user_gets_no_cookie_that_would_outlast_the_login()
    {
        using var request = Request(HttpMethod.Post, "/v1/caller/session", [await SignInAsync("alice", "*:write:*")]);

        using var response = await host.Http.SendAsync(request, Cancel);

        Assert.Equal((204, false), ((int)response.StatusCode, response.Headers.Contains("Set-Cookie")));
    }

    [Fact]
    public async Task A_token_of_a_login_without_a_known_end_lasts_an_hour()
    {
        var user = await SignInAsync("alice", "cluster:operate:*");
        string[] can = ["cluster:see:*"];

        var (_, token) = await SendAsync(HttpMethod.Post, "/v1/tokens", new { name = "long", can, days = 3650 }, user, "Tenant: a");

        var now = host.Clock.GetUtcNow();
        Assert.InRange((DateTimeOffset)token!["expiresAt"]!, now, now.AddHours(1));
    }

    [Fact]
    public async Task A_stream_ends_when_its_user_loses_a_right()
    {
        const string right = "sagas:read:*";
        string[] user = [await SignInAsync("alice", "entities:read:*", right)];
        using var request = Request(HttpMethod.Get, "/v1/entities/counter/watched/observe", user);
        using var response = await host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
        var reading = response.EnsureSuccessStatusCode().Content.CopyToAsync(Stream.Null, Cancel);

        host.Withdrawn = right;

        await Eventually.StepAsync(() => reading.IsCompleted, async () =>
        {
            host.Clock.Advance(TimeSpan.FromSeconds(30));
            await Task.WhenAny(reading, Task.Delay(Eventually.DefaultTimeout / 3, Cancel));
        });
        host.Withdrawn = null;
        Assert.True(reading.IsFaulted);
    }

    [Fact]
    public async Task An_outdated_cookie_of_the_console_does_not_lock_a_user_out()
    {
        var cookies = $"{await SignInAsync("alice")}; __Host-actors=act_0123456789abcdef_{new string('0', 64)}";

        var (_, body) = await SendAsync(HttpMethod.Get, "/v1/caller", null, cookies, "Sec-Fetch-Site: same-origin");

        Assert.Equal("user/alice", (string?)body!["name"]);
    }

    [Fact]
    public async Task A_user_with_an_unusable_id_is_not_told_to_sign_in()
    {
        var (_, problem) = await SendAsync(HttpMethod.Get, "/v1/caller", null, await SignInAsync(" "));

        Assert.StartsWith("Your login cannot be used", (string)problem!["detail"]!, StringComparison.Ordinal);
    }

    private static HttpRequestMessage Request(HttpMethod method, string path, string[] headers)
    {
        var request = new HttpRequestMessage(method, path);
        foreach (var header in headers.Select(line => line.Split(": ", 2))) request.Headers.Add(header[0], header[1]);
        return request;
    }

    /// <summary>Returns the header with the user's cookie.</summary>
    private async Task<string> SignInAsync(string id, params string[] rights)
    {
        var query = string.Concat(rights.Select(right => $"&can={right}"));
        using var response = await host.Http.GetAsync($"/login?id={Uri.EscapeDataString(id)}{query}", Cancel);
        return $"Cookie: {response.Headers.GetValues("Set-Cookie").Single().Split(';')[0]}";
    }

    private async Task<(int Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, object? body, params string[] headers)
    {
        using var request = Request(method, path, headers);
        if (body is not null) request.Content = JsonContent.Create(body);
        using var response = await host.Http.SendAsync(request, Cancel);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        return ((int)response.StatusCode, text.Length == 0 ? null : JsonNode.Parse(text));
    }
}
