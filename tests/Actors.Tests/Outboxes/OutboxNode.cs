using System.Text.Json.Nodes;
using Actors.Tests.EntityFramework;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Outboxes;

/// <summary>A node that checks its callers, and whose application has <see cref="Books"/> with an outbox.</summary>
public sealed class OutboxNode : IAsyncLifetime
{
    internal const string Name = "Actors.Testing.Books";

    private readonly TempFolder _folder = new();

    internal GuardedSagaNode Api { get; } = new();

    public async ValueTask InitializeAsync()
    {
        await using (var books = NewContextWithoutOutbox()) await books.Database.EnsureCreatedAsync();
        await Api.InitializeAsync(
            actors => actors.AddEntity<Journal>().Services.AddDbContext<Books>(UseDatabase).AddActorsOutbox<Books>().AddFakeLogging(),
            _ => { });
    }

    public async ValueTask DisposeAsync()
    {
        await Api.DisposeAsync();
        _folder.Dispose();
    }

    internal Books NewContextWithoutOutbox()
    {
        var options = new DbContextOptionsBuilder();
        UseDatabase(options);
        return new Books(options.Options);
    }

    /// <summary>Saves a command to a closed journal, and returns its id when operators see that it has failed.</summary>
    internal async Task<string> FailAsync(string journal)
    {
        await CloseAsync(journal, isClosed: true);
        await using (var scope = Api.Host.Services.CreateAsyncScope())
        {
            var books = scope.ServiceProvider.GetRequiredService<Books>();
            books.SendCommand(journal, new Append("private body"));
            await books.SaveChangesAsync(Cancel);
        }

        await Api.Host.SettleAsync(cancellationToken: Cancel);
        await Api.Host.AdvanceAsync(TimeSpan.FromSeconds(12));
        return $"{(await Eventually.ReadAsync(() => FindAsync(journal), message => message is not null))!["id"]}";
    }

    internal Task CloseAsync(string journal, bool isClosed)
        => Api.Host.Client.Entities.Get<Journal>(journal).ExecuteAsync(new SetClosed(isClosed), cancellationToken: Cancel);

    internal async Task<string[]> EntriesAsync(string journal)
        => (await Api.Host.Client.Entities.Get<Journal>(journal).DescribeAsync())!.State.Entries;

    internal async Task<JsonNode?> FindOutboxAsync(string name = Name, string? token = null)
        => (await Api.OkAsync("GET outboxes", token: token))["items"]!.AsArray().SingleOrDefault(outbox => $"{outbox!["name"]}" == name);

    internal async Task<JsonNode?> FindAsync(string journal, string? token = null)
    {
        var messages = (await FindOutboxAsync(token: token))?["messages"]!.AsArray() ?? [];
        return messages.SingleOrDefault(message => $"{message!["target"]}" == $"entity/journal/{journal}");
    }

    private void UseDatabase(DbContextOptionsBuilder options) => options.UseSqlite($"Data Source={_folder.Combine("books")};Pooling=False");
}
