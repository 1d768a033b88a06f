using Actors.Calls;
using Actors.EntityFrameworkCore;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>A silo whose application has <see cref="Books"/> with an outbox.</summary>
public abstract class BooksHost : SharedHost
{
    private Action<DbContextOptionsBuilder> _useDatabase = null!;

    internal Outbox<Books> Outbox => Host.Services.GetRequiredService<Outbox<Books>>();

    internal Action<DbContextOptionsBuilder> UseDatabase
    {
        get
        {
            SkipIfUnavailable();
            return _useDatabase;
        }
    }

    internal Books NewContext() => Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();

    /// <summary>Another process of the application, which is no silo. It delivers nothing until it is started.</summary>
    internal IHost NewInstance(Action<DbContextOptionsBuilder>? useDatabase = null, params IInterceptor[] interceptors)
        => NewInstance(services => services.AddActorsOutbox<Books>()
            .AddDbContext<Books>(options => (useDatabase ?? _useDatabase)(options.AddInterceptors(interceptors))));

    internal IHost NewReleasedInstance(Action<DbContextOptionsBuilder> useDatabase)
        => NewInstance(services => services.AddActorsOutbox<ReleasedBooks>().AddDbContext<ReleasedBooks>(useDatabase));

    internal IHost NewInstance(Func<IServiceCollection, IServiceCollection> addServices)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddSingleton(Host.Client).AddSingleton(Host.Services.GetRequiredService<GrainCalls>());
        builder.Services.AddSingleton(Host.Services.GetRequiredService<TimeProvider>()).AddFakeLogging();
        addServices(builder.Services);
        return builder.Build();
    }

    internal async Task SaveAsync(Action<Books> change)
    {
        await using var books = NewContext();
        change(books);
        await books.SaveChangesAsync();
    }

    internal async Task<string[]> EntriesAsync(string journal)
        => (await Host.Client.Entities.Get<Journal>(journal).DescribeAsync())?.State.Entries ?? [];

    /// <summary>Delivers what is due, and returns the failed messages to a saga or an entity.</summary>
    internal async Task<OutboxMessage[]> FailedAsync(string id)
    {
        await Host.SettleAsync(cancellationToken: Cancel);
        var failed = await Outbox.ListFailedAsync(cancellationToken: Cancel);
        return [.. failed.Where(message => message.Key == id)];
    }

    /// <summary>Drops the failed messages to a target, which would degrade the health of later tests. Returns their codes.</summary>
    internal async Task<string[]> DropFailedAsync(string id)
    {
        var failed = await FailedAsync(id);
        foreach (var message in failed) await Outbox.DropAsync(message.Id, Cancel);
        return [.. failed.Select(message => message.ErrorCode!)];
    }

    internal async Task<int> CountLinesAsync(string text)
    {
        await using var books = NewContext();
        return await books.Lines.CountAsync(line => line.Text == text);
    }

    internal abstract Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync();

    protected override async Task<ActorsTestHost> StartAsync()
    {
        _useDatabase = await CreateDatabaseAsync();
        var creating = new DbContextOptionsBuilder();
        _useDatabase(creating);
        await using (var books = new Books(creating.Options)) await books.Database.EnsureCreatedAsync();

        return await ActorsTestHost.StartAsync(actors => actors.AddEntity<Journal>().AddSaga<Settle>().AddSaga<Charge>().AddSaga<Deliver>()
            .AddJob<WriteMemo, Memo>(job => job.Retention(TimeSpan.FromDays(5)))
            .Services
            .AddPooledDbContextFactory<Books>(_useDatabase)
            .AddSingleton<IIncomingGrainCallFilter, SavingFilter>()
            .AddActorsOutbox<Books>()
            .AddActorsFilter<EmptyFilter>()
            .AddSubscriber<Copier>("copier", options => options.On<Journal, Appended>().KeyPrefix = "copied"));
    }
}

public sealed class SqliteBooks : BooksHost
{
    private readonly TempFolder _folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    internal override Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var name = $"{Guid.NewGuid():N}";
        return Task.FromResult<Action<DbContextOptionsBuilder>>(options => Use(options, name));
    }

    internal void Use(DbContextOptionsBuilder options, string database)
        => options.UseSqlite($"Data Source={_folder.Combine(database)};Pooling=False");
}

public sealed class PostgresBooks(SharedPostgres postgres) : BooksHost
{
    protected override string? Unavailable => ServerBinaries.FindPostgres() is null ? ServerBinaries.PostgresMissing : null;

    internal override async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        var connectionString = await postgres.CreateDatabaseAsync(CancellationToken.None);
        return options => options.UseNpgsql(connectionString, npgsql => npgsql.EnableRetryOnFailure());
    }
}
