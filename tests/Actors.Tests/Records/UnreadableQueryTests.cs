using Actors.Commands;
using Actors.Entities;
using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Records;

public sealed class UnreadableQueryTests
{
    [Fact]
    public async Task A_query_names_an_entity_that_was_damaged_after_it_was_indexed_and_returns_the_others()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Jar>());
        foreach (var id in new[] { "bad", "good" }) await host.Client.Entities.Get<Jar>(id).ExecuteAsync(new Pour(), cancellationToken: Cancel);
        var store = host.Services.GetRequiredService<RecordStore>();
        var row = (await store.ReadAsync(RecordKey.Create("entity/jar", "bad"), Cancel)).Record!;
        await store.CommitAsync(new RecordWrite
        {
            Key = row.Key,
            Action = WriteAction.Update,
            ExpectedVersion = row.Version,
            State = BadRecordHost.Damaged,
            Status = row.Status,
            Tags = row.Tags,
            KeepsFacets = true,
        });

        var page = await host.Client.Entities.QueryAsync(new QueryEntities { Type = "jar", Where = "level = 1" }, Cancel);

        Assert.Equal("good", Assert.Single(page.Items).Id);
        Assert.Equal("bad", Assert.Single(page.Unreadable));
    }

    [Entity("jar"), Indexed(nameof(JarState.Level))]
    public sealed class Jar : Entity<JarState>, IHandle<Pour>
    {
        public HandlerResult Handle(Pour command) => Update(new JarState { Level = 1 });
    }

    public sealed record JarState
    {
        public int Level { get; init; }
    }

    public sealed record Pour : ICommand<Jar>;
}
