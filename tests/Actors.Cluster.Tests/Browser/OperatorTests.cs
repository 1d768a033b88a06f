using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Json;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Cluster.Tests.Browser;

/// <summary>tests/console/operator confirms every action, and takes records, rights and the database away, on two silos in Production.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(OperatorTests))]
public sealed class OperatorTests : IDisposable
{
    private static readonly NodeJs Node = new("console");
    private static readonly string OwnerToken = new('7', 64);

    private readonly TempFolder _folder = new();
    private readonly TestAuthority _authority = new("console");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_console_does_what_was_confirmed_and_says_only_what_is_true()
    {
        var chromium = ServerBinaries.FindChromium();
        Assert.SkipWhen(Node.Missing is not null, Node.Missing ?? "");
        Assert.SkipWhen(chromium is null, ServerBinaries.ChromiumMissing);
        Assert.SkipWhen(ServerBinaries.FindNginx() is null, ServerBinaries.NginxMissing);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(postgres is null, ServerBinaries.PostgresMissing);

        var pair = _authority.Issue("spiffe://actors/proxy");
        using var certificate = TestAuthority.Load(pair.Certificate, pair.Key);
        await using var issuer = new IdentityProvider(pair.Certificate, certificate);
        await issuer.StartAsync(Cancel);

        var settings = await WriteSettingsAsync(postgres, issuer);
        await using var first = await StartSiloAsync(settings, postgres);
        await using var second = await StartSiloAsync(settings, postgres);
        await using var application = await StartApplicationAsync(first, issuer);
        await using var proxy = await NginxServer.TryStartWithTlsAsync([PortOf(first), PortOf(second)], pair, Cancel);
        await using var applicationProxy = await NginxServer.TryStartWithTlsAsync([PortOf(application)], pair, Cancel);
        var logins = new
        {
            proxy = $"https://localhost:{proxy!.Port}",
            application = $"https://localhost:{applicationProxy!.Port}",
            jwt = issuer.Issue("olga", "locks:operate:* cluster:see:*"),
        };

        var pictures = Path.Combine(Repository.Root, "artifacts", "console");
        string[] servers = [second.Urls.Single(), chromium, pictures, first.Urls.Single(), OwnerToken, JsonSerializer.Serialize(logins)];
        await Node.RunAsync(["--test-reporter=spec", "operator/suite.js", .. servers], Cancel);
        await Task.WhenAll(first.StopAsync(Cancel), second.StopAsync(Cancel));
    }

    private static int PortOf(WebApplication application) => new Uri(application.Urls.Single()).Port;

    private async Task<Dictionary<string, string?>> WriteSettingsAsync(PostgresServer postgres, IdentityProvider issuer)
    {
        await File.WriteAllTextAsync(_folder.Combine("token"), OwnerToken, Cancel);
        await File.WriteAllTextAsync(_folder.Combine("authority"), _authority.Pem, Cancel);
        return new()
        {
            ["ConnectionStrings:actors_postgres"] = await postgres.CreateDatabaseAsync("console", Cancel),
            ["Actors:Clustering:Provider"] = "Postgres",
            ["Actors:Clustering:AllowUnsafe"] = "true",
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
            ["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["Actors:Storage:SecretKeys:0"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["Actors:Security:OwnerTokenFile"] = _folder.Combine("token"),
            ["Actors:Security:Issuers:0:Issuer"] = issuer.Url,
            ["Actors:Security:Issuers:0:AuthoritiesFile"] = _folder.Combine("authority"),
        };
    }

    private async Task<WebApplication> StartSiloAsync(Dictionary<string, string?> settings, PostgresServer postgres)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = Environments.Production });
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>(settings)
        {
            ["Actors:Http:Urls"] = $"http://127.0.0.1:{FreePorts.Next()}",
            ["Actors:Silo:Port"] = $"{FreePorts.Next()}",
            ["Actors:Silo:GatewayPort"] = $"{FreePorts.Next()}",
        });
        builder.AddActorsServer(actors => actors
            .AddEntity<Stock>().AddEntity<Carrier>().AddEntity<MailServer>().AddEntity<Alarm>()
            .AddJob<SendBill, Bill>(job => job.Retry(TimeSpan.FromHours(1), TimeSpan.FromHours(1))).AddJob<ImportContacts>());
        builder.Services.AddDbContext<BillingDb>(UseDatabase).AddActorsOutbox<BillingDb>();
        var options = new DbContextOptionsBuilder<BillingDb>();
        UseDatabase(options);
        await using (var billing = new BillingDb(options.Options)) await billing.Database.EnsureCreatedAsync(Cancel);

        var silo = builder.Build();
        silo.MapActors();
        silo.MapPost("/test/database/stop", postgres.Kill).AllowAnonymous();
        silo.MapPost("/test/database/start", postgres.StartAsync).AllowAnonymous();
        silo.MapPost("/test/mails/{server}", async (BillingDb billing, string server, CancellationToken cancel) =>
        {
            billing.SendCommand(server, new SendMail("from-outbox"));
            await billing.SaveChangesAsync(cancel);
        }).AllowAnonymous();
        await silo.StartAsync(Cancel);
        return silo;
    }

    private void UseDatabase(DbContextOptionsBuilder options) => options.UseSqlite($"Data Source={_folder.Combine("billing")};Pooling=False");

    /// <summary>Starts an application whose login is a cookie of its own, and which sends everybody else to the identity provider.</summary>
    private static async Task<WebApplication> StartApplicationAsync(WebApplication silo, IdentityProvider issuer)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(silo.Services.GetRequiredService<IGrainFactory>()).AddAuthorization();
        builder.AddActorsHttp();
        builder.Services.AddActorsUsers(_ => ["*:operate:*"]);
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddCookie(cookie => cookie.Events.OnRedirectToLogin = login =>
        {
            login.Response.Redirect($"{issuer.Url}/authorize?back=https://{login.Request.Host}/signed-in");
            return Task.CompletedTask;
        });
        var application = builder.Build();
        application.MapGet("/signed-in", async (HttpContext http) =>
        {
            await http.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, "uma")], "test")));
            http.Response.Redirect("/staff/console/");
        });
        var staff = application.MapGroup("/staff").RequireAuthorization();
        staff.MapActorsApi();
        staff.MapActorsConsole();
        await application.StartAsync(Cancel);
        return application;
    }
}
