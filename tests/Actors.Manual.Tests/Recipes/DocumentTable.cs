using Actors.Entities;
using Actors.Entities.Documents;
using Actors.Subscriptions;

namespace Actors.Manual.Tests.Recipes;

/// <summary>
/// Fills the table <c>document (id text primary key, version bigint not null, body text)</c>. The table is incomplete during a rebuild.
/// While the database is down, <see cref="ISql"/> should throw an <see cref="OutageException"/>.
/// </summary>
public sealed class DocumentTable(ActorsClient actors, ISql sql, TimeProvider time) : ISubscriber
{
    private const string Upsert = """
        insert into document (id, version, body) values (@p0, @p1, @p2)
        on conflict (id) do update set version = excluded.version, body = excluded.body
        where document.version < excluded.version
        """;

    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var id = context.Event.Key;
        var stored = await actors.Entities.Get<Document>(id).DescribeAsync(cancellationToken);

        // A deleted document keeps a row without a body, so that a rebuild cannot bring it back.
        await sql.ExecuteAsync(Upsert, id, stored?.Version ?? context.Event.Version, stored?.State.Value.GetRawText());
    }

    public async Task RebuildAsync()
    {
        await sql.ExecuteAsync("delete from document");

        // Recent events come again, and correct a write that was under way. The list has all earlier changes.
        var seek = new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = $"{time.GetUtcNow().AddMinutes(-10):O}" };
        await actors.Subscriptions.ActAsync("document-table", seek);
        await foreach (var entity in actors.Entities.ListAllAsync(new ListEntities { Type = "document" }))
        {
            await sql.ExecuteAsync(Upsert, entity.Id, entity.Version, entity.As<DocumentState>().State.Value.GetRawText());
        }
    }
}

public interface ISql
{
    Task ExecuteAsync(string statement, params object?[] parameters);
}
