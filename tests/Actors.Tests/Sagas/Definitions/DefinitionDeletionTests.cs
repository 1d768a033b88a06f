using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

public sealed class DefinitionDeletionTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    private const string Wait = "{'name':'go','signal':{},'timeoutSeconds':3600}";

    [Fact]
    public async Task A_version_is_deleted_when_its_sagas_have_ended_and_they_stay_readable()
    {
        const string Delete = "DELETE saga-definitions/used/versions/1";
        await node.StartAsync("used", Wait);
        var (status, problem) = await node.SendAsync(Delete);
        Assert.Equal((409, "saga-definition-in-use"), (status, (string?)problem!["code"]));
        await node.OkAsync("POST sagas/used/1/signals/go", "{'payload':{}}");

        Assert.Equal(204, (await node.SendAsync(Delete)).Status);

        Assert.Equal(404, (await node.SendAsync(Delete)).Status);
        Assert.Equal(404, (await node.SendAsync("GET saga-definitions/used/versions/1")).Status);
        Assert.Equal(404, (await node.SendAsync("PUT sagas/used/2", "{'input':{'to':'Elm Street'}}")).Status);
        Assert.Equal(200, (await node.SendAsync("PUT sagas/used/1", "{'input':{'to':'Elm Street'}}")).Status);
        Assert.DoesNotContain("used", (await node.OkAsync("GET saga-definitions")).ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("done", (string?)(await node.OkAsync("GET sagas/used/1/plan"))["steps"]![0]!["status"]);
    }

    [Fact]
    public async Task Only_the_sagas_of_the_version_count_and_new_ones_get_the_highest_that_is_left()
    {
        await node.StartAsync("two", Wait);
        await node.OkAsync("PUT saga-definitions/two/versions/2", Document("second"));

        await node.OkAsync("DELETE saga-definitions/two/versions/2");

        await node.OkAsync("PUT sagas/two/2", "{'input':{'to':'Elm Street'}}");
        Assert.Equal(1, (int?)(await node.OkAsync("GET sagas/two/2/plan"))["version"]);
    }

    [Fact]
    public async Task A_deletion_needs_the_right_to_define_and_names_its_caller_in_an_audit_event()
    {
        const string Delete = "DELETE saga-definitions/audited/versions/1";
        await node.OkAsync("PUT saga-definitions/audited/versions/1", Document("go"));
        var store = node.Host.Services.GetRequiredService<RecordStore>();
        var before = await store.FeedEndAsync(Cancel);

        Assert.Equal(403, (await node.SendAsync(Delete, token: await node.TokenAsync("ops", "sagas:operate:*", "sagas:write:*"))).Status);
        await node.OkAsync(Delete, token: await node.TokenAsync("deployer", "*:write:*"));

        var filter = new FeedFilter { Kind = GrainTypes.SagaDefinition, KeyPrefix = "audited" };
        var deleted = (await store.ReadFeedAsync(before, filter, 10, Cancel)).Events[^1].Event;
        Assert.Contains(deleted.Type, Actors.Feed.AuditEvents.Types);
        Assert.Equal("saga-definition-deleted", deleted.Type);
        Assert.Contains("deployer", deleted.By, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_late_repeat_does_not_delete_other_content_of_the_same_number()
    {
        var sagas = node.Host.Client.Sagas;
        var old = await sagas.DefineAsync("again", 1, Document("old"), Cancel);
        await sagas.DeleteDefinitionAsync("again", 1, Cancel);
        await sagas.DefineAsync("again", 1, Document("new"), Cancel);

        var grain = node.Host.Grains.GetRecordGrain<ISagaDefinitionGrain>(GrainTypes.SagaDefinition, "again");
        Assert.Null(await grain.DeleteAsync(1, old.Plan.Hash, Cancel));

        Assert.Equal(Document("new"), await sagas.ReadDefinitionAsync("again", 1, Cancel));
    }

    /// <summary>The two nodes share only the database, so each has its own cache and its own activation of the definition.</summary>
    [Fact]
    [SecondTier]
    public async Task A_start_that_overlaps_the_deletion_on_another_silo_keeps_its_steps_and_later_ones_get_the_new()
    {
        await using var memory = new MemoryDatabase(TimeProvider.System);
        var slow = new HeldStart(memory);
        await using var one = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(slow));
        await using var other = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(memory));
        await one.Client.Sagas.DefineAsync("race", 1, Document("old"), Cancel);
        var starting = one.Client.Sagas.StartAsync("race", "early", "{}", cancellationToken: Cancel);
        await slow.Arrived.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await other.Client.Sagas.DeleteDefinitionAsync("race", 1, Cancel);
        await other.Client.Sagas.DefineAsync("race", 1, Document("new"), Cancel);
        slow.Released.SetResult();
        await starting;

        Assert.Equal("new", (await one.Client.Sagas.StartAsync("race", "late", "{}", cancellationToken: Cancel)).Saga.Step);
        var stale = await Assert.ThrowsAsync<ActorsException>(() => one.Client.Sagas.DefineAsync("race", 1, Document("old"), Cancel));
        Assert.Equal(ActorsErrorCode.SagaDefinitionConflict, stale.Code);
        await other.RestartAsync(crash: true);
        Assert.Equal(SagaStatus.Completed, (await other.Client.Sagas.Get("race", "early").SignalAsync("old", new { }, Cancel)).Status);
    }

    private static string Document(string signal) => $$"""{"input":{},"steps":[{"name":"{{signal}}","signal":{},"timeoutSeconds":3600}]}""";

    /// <summary>Holds the first write of a saga, which has read its definition by then.</summary>
    private sealed class HeldStart(IRecordDatabase inner) : DatabaseDecorator(inner)
    {
        internal TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        {
            var isFirst = writes.Any(write => write.Key.Kind == SagaKeys.Kind("race")) && Arrived.TrySetResult();
            if (isFirst) await Released.Task.WaitAsync(Eventually.DefaultTimeout);
            return await Inner.CommitAsync(writes);
        }
    }
}
