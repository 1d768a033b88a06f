using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.EntityFramework;

/// <summary>The outbox and the receipts tell an application of its mistakes.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class GuestTests(SqliteBooks app)
{
    [Theory]
    [InlineData("plain")]
    [InlineData("pooled")]
    [InlineData("by-hand")]
    public async Task A_job_that_is_enqueued_after_the_save_is_reported(string registration)
    {
        using var instance = NewInstance(registration);

        await UseAsync(instance, books =>
        {
            books.Lines.Add(new Line { Text = registration });
            books.SaveChanges();
            books.Enqueue(new Memo("too late"));
        });

        // A pool hands out its other contexts first.
        for (var request = 0; request < 3; request++) await UseAsync(instance, books => Assert.True(books.Lines.Any()));

        Assert.Contains("the job 'memo'", Assert.Single(WarningsOf(instance)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_that_is_enqueued_in_the_event_after_a_save_is_reported()
    {
        using var instance = NewInstance("plain");

        await UseAsync(instance, books =>
        {
            books.SavedChanges += (_, _) => books.Enqueue(new Memo("domain event"));
            books.Enqueue(new Memo("saved in time"));
            books.SaveChanges();
        });

        Assert.Contains("never saved", Assert.Single(WarningsOf(instance)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_whose_save_has_thrown_is_not_reported_again()
    {
        using var instance = NewInstance("pooled");

        await UseAsync(instance, books =>
        {
            books.Lines.Add(new Line { Text = null! });
            books.Enqueue(new Memo("failed"));
            Assert.Throws<DbUpdateException>(() => books.SaveChanges());
        });

        Assert.Empty(WarningsOf(instance));
    }

    [Fact]
    public async Task A_message_of_work_that_has_refused_is_not_reported()
    {
        using var instance = NewInstance("plain");
        await using (var scope = instance.Services.CreateAsyncScope())
        {
            var books = scope.ServiceProvider.GetRequiredService<Books>();
            await Assert.ThrowsAsync<StepRefusedException>(() => books.ExecuteOnceAsync(Step("refused-work"), Refuse, Cancel));

            Task Refuse()
            {
                books.Enqueue(new Memo("refused"));
                throw new StepRefusedException("no", "No.");
            }
        }

        Assert.Empty(WarningsOf(instance));
    }

    [Fact]
    public async Task A_context_that_needs_a_tenant_stops_the_start_with_the_remedy()
    {
        using var instance = app.NewInstance(useDatabase: _ => throw new InvalidOperationException("No tenant was resolved."));

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => instance.StartAsync(Cancel));

        Assert.Contains("No tenant was resolved.", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("UseTenants", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_that_were_built_by_hand_stop_the_start_outside_of_a_test()
    {
        var configuration = new ConfigurationBuilder().AddCommandLine(["environment=Production"]).Build();
        var options = new DbContextOptionsBuilder().UseNpgsql("Host=127.0.0.1").Options;
        using var instance = app.NewInstance(
            services => services.AddSingleton<IConfiguration>(configuration).AddActorsOutbox<Books>().AddScoped(_ => new Books(options)));
        var relay = instance.Services.GetServices<IHostedService>().OfType<OutboxRelay>().Single();

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => relay.StartingAsync(Cancel));

        Assert.Contains("AddDbContext", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, -1, false)]
    public void A_retry_is_the_same_work_only_if_it_writes_equal_values(long first, long second, bool isSame)
    {
        Assert.Equal(isSame, WritesOf(first).Covers(WritesOf(second)));

        RowWrites WritesOf(long id)
        {
            using var books = app.NewContext();
            books.Entry(new Line { Id = id, Text = "a" }).State = EntityState.Modified;
            var writes = new RowWrites();
            writes.Add(books);
            return writes;
        }
    }

    [Fact]
    public void The_health_check_can_be_tagged_or_left_out_by_a_later_call()
    {
        using var instance = app.NewInstance(services => services
            .AddActorsOutbox<Books>()
            .AddActorsOutbox<ReleasedBooks>(outbox => outbox.WithoutHealthCheck())
            .AddActorsOutbox<Books>(outbox => outbox.TagHealthCheck("alerts")));

        var check = Assert.Single(instance.Services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations);

        Assert.Equal(("actors-outbox-Books", "alerts"), (check.Name, check.Tags.Single()));
    }

    internal static List<string> WarningsOf(IHost instance) =>
    [
        .. from record in instance.Services.GetFakeLogCollector().GetSnapshot()
           where record.Level >= LogLevel.Warning && record.Category!.StartsWith("Actors.", StringComparison.Ordinal)
           select record.Message,
    ];

    private static StepInvocation Step(string key) => new() { IdempotencyKey = key };

    private static async Task UseAsync(IHost instance, Action<Books> use)
    {
        await using var scope = instance.Services.CreateAsyncScope();
        use(scope.ServiceProvider.GetRequiredService<Books>());
    }

    private IHost NewInstance(string registration) => app.NewInstance(services => registration switch
    {
        "pooled" => services.AddActorsOutbox<Books>().AddDbContextPool<Books>(app.UseDatabase),
        "by-hand" => services.AddActorsOutbox<Books>().AddScoped(BuildByHand),
        _ => services.AddActorsOutbox<Books>().AddDbContext<Books>(app.UseDatabase),
    });

    private Books BuildByHand(IServiceProvider scope)
    {
        var options = new DbContextOptionsBuilder<Books>().UseApplicationServiceProvider(scope);
        app.UseDatabase(options);
        return new Books(options.Options);
    }
}
