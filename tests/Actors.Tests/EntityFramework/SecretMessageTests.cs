using System.Security.Cryptography;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Storage;
using Actors.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>Messages and receipts with a secret.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class SecretMessageTests(SqliteBooks app)
{
    private const string Link = "https://shop.example/confirm/4711";

    private static readonly string Key = NewKey();

    [Fact]
    public async Task An_audit_sees_no_secret_and_the_job_gets_it()
    {
        var audit = new Audit();
        var database = await app.CreateDatabaseAsync();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddJob<Mailbox>().Services
            .AddSingleton(audit)
            .Configure<RecordStoreOptions>(store => store.SecretKeys = [Key])
            .AddDbContextFactory<Books>(options => database(options.AddInterceptors(audit)))
            .AddActorsOutbox<Books>());
        await using var books = host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();
        await books.Database.EnsureCreatedAsync(Cancel);

        books.Enqueue(new Confirmation(Link));
        await books.SaveChangesAsync(Cancel);
        await host.SettleAsync(cancellationToken: Cancel);

        Assert.Contains(audit.Values, value => value.StartsWith("saga/confirmation/", StringComparison.Ordinal));
        Assert.DoesNotContain(audit.Values, value => value.Contains("shop.example", StringComparison.Ordinal));
        Assert.Equal([Link], audit.Mails);
    }

    [Fact]
    public async Task A_message_waits_for_a_process_that_has_its_key()
    {
        var database = await CreateDatabaseAsync();
        using var sender = NewInstance(database, Key);
        using var stranger = NewInstance(database, NewKey());
        using var rotated = NewInstance(database, NewKey(), Key);
        await OutboxSpec.SaveAsync(sender, books => books.SendCommand("sealed", new Whisper(Link)));

        await DrainAsync(stranger);
        var failed = Assert.Single(await OutboxOf(rotated).ListFailedAsync(cancellationToken: Cancel));
        await OutboxOf(rotated).RetryAsync(failed.Id, Cancel);
        await DrainAsync(rotated);

        Assert.Equal("secret-key-missing", failed.ErrorCode);
        Assert.Equal([Link], await app.EntriesAsync("sealed"));
    }

    [Fact]
    public async Task An_encrypted_start_goes_before_an_earlier_signal()
    {
        using var instance = NewInstance(await CreateDatabaseAsync(), Key);
        await OutboxSpec.SaveAsync(instance, books => books.SignalSaga<Deliver>("sealed-start", Deliver.Accepted, new Approval("ada")));
        await OutboxSpec.SaveAsync(instance, books => books.StartSaga<Deliver>("sealed-start", new SecretMeal(Link)));

        await DrainAsync(instance);

        Assert.Empty(await OutboxOf(instance).ListFailedAsync(cancellationToken: Cancel));
        Assert.Equal("delivered", (await app.Host.Client.Sagas.Get<Deliver>("sealed-start").DescribeAsync(Cancel)).Step);
    }

    [Fact]
    public async Task The_previous_release_knows_no_type_of_an_encrypted_message()
    {
        const int LastReleasedType = 10;
        using var instance = NewInstance(await CreateDatabaseAsync(), Key);
        using var books = ActivatorUtilities.CreateInstance<Books>(instance.Services);
        using var tenant = ActorsContext.Set("tenant", "acme");

        books.SendCommand("typed", new Whisper(Link));
        books.Enqueue(new Confirmation(Link));
        books.StartSaga<Deliver>("typed", new SecretMeal(Link));

        var types = books.ChangeTracker.Entries<OutboxMessage>().Select(entry => entry.Entity.TypeNumber - 100).ToList();
        Assert.Equal(3, types.Count(type => type is > LastReleasedType and < 100));
    }

    [Fact]
    public async Task A_deployment_without_a_key_writes_no_secret()
    {
        using var instance = NewInstance(await CreateDatabaseAsync());
        await using var books = ActivatorUtilities.CreateInstance<Books>(instance.Services);

        var message = Assert.Throws<ActorsSetupException>(() => books.SendCommand("clear", new Whisper(Link)));
        var receipt = await Assert.ThrowsAsync<ActorsSetupException>(() => ConfirmAsync(instance));

        Assert.All([message, receipt], refusal => Assert.Contains("Actors:Storage:SecretKeys", refusal.Message, StringComparison.Ordinal));
        Assert.Equal(0, await books.SaveChangesAsync(Cancel));
        Assert.Empty(await ReceiptsAsync(instance));
    }

    [Fact]
    public async Task A_text_that_only_quotes_the_mark_of_secrets_needs_no_key()
    {
        const string Quote = """{"$actors-secret": 1}""";
        using var instance = NewInstance(await CreateDatabaseAsync());
        await using var books = ActivatorUtilities.CreateInstance<Books>(instance.Services);

        var result = await books.ExecuteOnceAsync(new StepInvocation { IdempotencyKey = "quotes" }, () => Task.FromResult(Quote), Cancel);
        books.SendCommand("quoted", new Append(Quote));
        books.Enqueue(new Memo(Quote));

        Assert.Throws<ActorsSetupException>(() => books.Enqueue(new Confirmation(Link)));
        Assert.Equal((Quote, 2), (result, await books.SaveChangesAsync(Cancel)));
    }

    [Fact]
    public async Task A_receipt_is_encrypted_and_a_repeat_needs_its_key()
    {
        var database = await CreateDatabaseAsync();
        using var first = NewInstance(database, Key);
        using var stranger = NewInstance(database, NewKey());
        using var rotated = NewInstance(database, NewKey(), Key);

        await ConfirmAsync(first);

        Assert.DoesNotContain("shop.example", Assert.Single(await ReceiptsAsync(first)), StringComparison.Ordinal);
        Assert.Equal(Link, (await ConfirmAsync(rotated, "another link")).Link);
        await Assert.ThrowsAsync<ActorsSetupException>(() => ConfirmAsync(stranger));
    }

    [Fact]
    public async Task Development_needs_no_key_and_its_clear_receipt_opens_with_one()
    {
        var database = await CreateDatabaseAsync();
        using var development = NewInstance(database);
        using var keyed = NewInstance(database, Key);
        development.Services.GetRequiredService<IHostEnvironment>().EnvironmentName = Environments.Development;

        await OutboxSpec.SaveAsync(development, books => books.SendCommand("clear", new Whisper(Link)));
        await ConfirmAsync(development);

        Assert.Empty(GuestTests.WarningsOf(development));
        Assert.Equal(Link, (await ConfirmAsync(keyed, "another link")).Link);
    }

    [Fact]
    public async Task An_invalid_key_stops_the_start_and_is_not_shown()
    {
        using var instance = NewInstance(await CreateDatabaseAsync(), "hunter2");

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => instance.StartAsync(Cancel));

        Assert.Contains("32 bytes in base64", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal.ToString(), StringComparison.Ordinal);
    }

    private static async Task<Confirmation> ConfirmAsync(IHost instance, string link = Link)
    {
        await using var books = ActivatorUtilities.CreateInstance<Books>(instance.Services);
        var step = new StepInvocation { IdempotencyKey = "confirm" };
        return await books.ExecuteOnceAsync(step, () => Task.FromResult(new Confirmation(link)), Cancel);
    }

    private static async Task<List<string>> ReceiptsAsync(IHost instance)
    {
        await using var books = ActivatorUtilities.CreateInstance<Books>(instance.Services);
        return await books.Set<ActorsReceipt>().Select(row => EF.Property<string>(row, "response")).ToListAsync(Cancel);
    }

    private static string NewKey() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static Outbox<Books> OutboxOf(IHost instance) => instance.Services.GetRequiredService<Outbox<Books>>();

    private static Task DrainAsync(IHost instance) => instance.Services.GetRequiredService<IPendingWork>().DrainAsync(Cancel);

    private async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
        => await TenantApp.MigrateAsync(await app.CreateDatabaseAsync());

    private IHost NewInstance(Action<DbContextOptionsBuilder> database, params string[] keys)
    {
        var settings = keys.Select((key, index) => KeyValuePair.Create($"Actors:Storage:SecretKeys:{index}", (string?)key));
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(settings).Build();
        configuration[HostDefaults.EnvironmentKey] = Environments.Production;
        return app.NewInstance(
            services => services.AddSingleton<IConfiguration>(configuration).AddActorsOutbox<Books>().AddDbContext<Books>(database));
    }

    private sealed record Confirmation([Secret] string Link);

    private sealed record SecretMeal([Secret] string Name);

    private sealed class Mailbox(Audit audit) : IJob<Confirmation>
    {
        public Task RunAsync(Confirmation input, JobContext job, CancellationToken cancellationToken)
        {
            audit.Mails.Add(input.Link);
            return Task.CompletedTask;
        }
    }

    private sealed class Audit : SaveChangesInterceptor
    {
        internal List<string> Values { get; } = [];

        internal List<string> Mails { get; } = [];

        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            var properties = eventData.Context!.ChangeTracker.Entries().SelectMany(entry => entry.Properties);
            Values.AddRange(properties.Select(property => $"{property.CurrentValue}"));
            return new(result);
        }
    }
}
