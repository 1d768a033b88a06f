using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>An outbox in a database of its own, which only the test drains.</summary>
internal sealed class BacklogOutbox(BooksHost app, Action<DbContextOptionsBuilder> database) : IDisposable
{
    private readonly List<IHost> _instances = [];

    internal static async Task<BacklogOutbox> CreateAsync(BooksHost app)
    {
        // It skips the test if the machine lacks the database.
        _ = app.UseDatabase;
        var outbox = new BacklogOutbox(app, await app.CreateDatabaseAsync());
        await using var books = outbox.NewContext();
        await books.Database.EnsureCreatedAsync(Cancel);
        return outbox;
    }

    internal static Task DrainAsync(IHost instance) => DbContextOutbox.Find(instance.Services, typeof(Books))!.Relay.DrainAsync(Cancel);

    internal static JobOptions Replace(string key) => new() { Key = key, Replace = true };

    public void Dispose() => _instances.ForEach(instance => instance.Dispose());

    internal IHost NewInstance(params IInterceptor[] interceptors)
    {
        KeyValuePair<string, string?> key = new("Actors:Storage:SecretKeys:0", Convert.ToBase64String(new byte[32]));
        var instance = app.NewInstance(services => services.AddActorsOutbox<Books>()
            .AddDbContext<Books>(options => database(options.AddInterceptors(interceptors)))
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection([key]).Build()));
        _instances.Add(instance);
        return instance;
    }

    internal Books NewContext()
    {
        var options = new DbContextOptionsBuilder();
        database(options);
        return new Books(options.Options);
    }

    internal Task SaveAsync(Action<Books> change) => OutboxSpec.SaveAsync(_instances.FirstOrDefault() ?? NewInstance(), change);

    internal async Task<List<OutboxMessage>> ListAsync()
    {
        await using var books = NewContext();
        return await books.Set<OutboxMessage>().AsNoTracking().OrderBy(message => message.Sequence).ToListAsync(Cancel);
    }
}
