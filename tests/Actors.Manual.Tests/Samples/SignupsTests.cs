using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Manual.Tests.Samples.Shared;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Actors.Manual.Tests.Samples;

/// <summary>Runs the application of "Background jobs" and "Tenants and users".</summary>
[SecondTier, Collection(LongestFirst.Mark + nameof(SignupsTests))]
public sealed class SignupsTests(OrdersTests.Postgres postgres) : IClassFixture<OrdersTests.Postgres>
{
    private const int Tenants = 20;
    private const int ContactsOfTenant = 100;
    private const int MailsOfTenant = 5;

    private readonly ConcurrentQueue<(string Key, long At)> _mails = [];

    [Fact]
    public async Task On_two_silos_with_a_kill_2000_jobs_of_20_tenants_write_once_and_the_mail_service_never_sees_11_a_second()
    {
        var (app, store) = (await postgres.CreateDatabaseAsync("app"), await postgres.CreateDatabaseAsync("store"));
        await using var mail = await StartMailServiceAsync();
        await using var survivor = Silo(app, store, mail.Urls.Single());
        await using var victim = Silo(app, store, mail.Urls.Single());
        await survivor.StartAsync(Cancel);
        await victim.StartAsync(Cancel);

        await Task.WhenAll(Enumerable.Range(0, Tenants).Select(tenant => SignUpAsync(tenant % 2 == 0 ? survivor : victim, $"t{tenant}")));
        await Eventually.HoldsAsync(async () => await CountAsync("app", "\"Contacts\"") >= 200 && _mails.Count >= 10);
        victim.Kill();

        const string Succeeded = "actors.record where kind like 'saga/%' and status = 'job-succeeded'";
        const int Jobs = Tenants * (ContactsOfTenant + MailsOfTenant);
        await Eventually.ReadAsync(() => CountAsync("store", Succeeded), jobs => jobs >= Jobs, timeout: TimeSpan.FromMinutes(4));
        Assert.Equal(2000, await CountAsync("app", "\"Contacts\""));
        const string OfOwnTenant = """(select distinct "Name" from "Contacts" where "Name" like "Tenant" || '-%') own""";
        Assert.Equal(2000, await CountAsync("app", OfOwnTenant));
        Assert.Equal(Tenants * MailsOfTenant, _mails.DistinctBy(one => one.Key).Count());
        var times = _mails.Select(one => one.At).Order().ToList();
        var spansOfEleven = times.Zip(times.Skip(10), Stopwatch.GetElapsedTime);
        Assert.InRange(spansOfEleven.Min(), TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
    }

    private static WebProcess Silo(string app, string store, string mail) => new("Signups", new Dictionary<string, string>
    {
        ["ConnectionStrings:app"] = $"{app};Pooling=true;Maximum Pool Size=20",
        ["ConnectionStrings:actors-postgres"] = store,
        ["MailService"] = mail,
        ["Actors:Storage:Provider"] = "Postgres",
        ["Actors:Clustering:Provider"] = "Postgres",
        ["Actors:Silo:Port"] = $"{FreePorts.Next()}",
        ["Actors:Silo:GatewayPort"] = $"{FreePorts.Next()}",
    });

    private static async Task SignUpAsync(WebProcess silo, string tenant)
    {
        var cards = Enumerable.Range(0, ContactsOfTenant).Select(number => new { Name = $"{tenant}-{number}" });
        for (var user = 0; user < MailsOfTenant; user++)
        {
            await OrdersTests.PostAsync(silo.Http, $"/{tenant}/users", new { Email = $"{user}@{tenant}.example" });
        }

        await OrdersTests.PostAsync(silo.Http, $"/{tenant}/contacts", cards.ToArray());
    }

    private async Task<WebApplication> StartMailServiceAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls($"http://127.0.0.1:{FreePorts.Next()}");
        var service = builder.Build();
        service.Run(http =>
        {
            _mails.Enqueue(($"{http.Request.Headers["Idempotency-Key"]}", Stopwatch.GetTimestamp()));
            return Task.CompletedTask;
        });
        await service.StartAsync(Cancel);
        return service;
    }

    private async Task<int> CountAsync(string database, string rows)
        => int.Parse(await postgres.Server.ScalarAsync(database, $"select count(*) from {rows}", Cancel), provider: null);
}
