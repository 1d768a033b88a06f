using Actors.EntityFrameworkCore;
using Actors.Tests.EntityFramework;
using Actors.Tests.Model.Builds;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>
/// An application that deposits through its outbox. It keeps the first build's command, which the second one has renamed.
/// </summary>
internal sealed class Outboxes : Feature
{
    private readonly List<(ModelAccount Account, string Token, Effect Effect)> _saved = [];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actors-model-");

    private string ConnectionString => $"Data Source={Path.Combine(_folder.FullName, "books.db")};Pooling=False";

    internal override void AddTo(ActorsBuilder actors)
    {
        using var books = new Books(new DbContextOptionsBuilder().UseSqlite(ConnectionString).Options);
        books.Database.EnsureCreated();
        actors.Services.AddDbContextFactory<Books>(options => options.UseSqlite(ConnectionString)).AddActorsOutbox<Books>();
    }

    [Step(3)]
    internal async Task Save(ModelAccount account, int choice)
    {
        await using var books = NewContext();
        await using var transaction = await books.Database.BeginTransactionAsync();
        string[] tokens = [World.NewName("outbox"), World.NewName("outbox")];
        Send(tokens[0]);
        if (choice % 3 == 0)
        {
            await books.SaveWithMessagesAsync(() => Send(tokens[1]));
        }
        else
        {
            Send(tokens[1]);
            await books.SaveChangesAsync();
        }

        var commits = choice % 4 > 0;
        foreach (var token in tokens)
        {
            var effect = account.Ask(token, "A message of an outbox takes effect once if it is committed");
            if (!commits) continue;
            effect.Doubt();
            _saved.Add((account, token, effect));
        }

        if (commits) await transaction.CommitAsync();

        void Send(string token) => books.SendCommand(account.Id, new FirstBuild.Deposit(token, 100, FirstBuild.Level.Gold));
    }

    internal override async Task<bool> RepairAsync()
    {
        var outbox = World.Host.Services.GetRequiredService<Outbox<Books>>();
        foreach (var failed in (await outbox.ListFailedAsync()).Where(message => message.DueAt != OutboxMessage.Never))
        {
            await (failed.ErrorCode == "target-purged" ? outbox.DropAsync(failed.Id) : outbox.RetryAsync(failed.Id));
        }

        await using var books = NewContext();
        return await books.Set<OutboxMessage>().AnyAsync(message => message.Target.StartsWith("entity/"));
    }

    internal override async Task CheckAsync()
    {
        foreach (var saved in _saved) saved.Effect.Acknowledge();
        foreach (var account in World.Customers)
        {
            var tokens = await World.TokensAsync(account);
            var saved = _saved.Where(message => message.Account == account).Select(message => message.Token).ToList();
            var isInOrder = saved.Intersect(tokens).SequenceEqual(tokens.Intersect(saved));
            World.Require(isInOrder, "Messages of an outbox to one entity arrive in order", string.Join(' ', tokens));
        }
    }

    internal override void CleanUp() => _folder.Delete(recursive: true);

    private Books NewContext() => World.Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();
}
