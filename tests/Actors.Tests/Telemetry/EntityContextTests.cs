using System.Net.Http.Json;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Telemetry.Tickets;

namespace Actors.Tests.Telemetry;

/// <summary>The context of a command reaches its events, sends and timers, and those of no other command.</summary>
public sealed class EntityContextTests
{
    [Fact]
    public async Task Commands_that_share_commits_and_are_applied_again_keep_their_own_contexts()
    {
        const string Id = "shared";
        var database = new GatedDatabase(RecordKey.Create(Kind, Id));
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database).AddEntity<Ticket>());
        var once = new ExecuteOptions { RequestId = "once" };
        database.Gate.Release();
        await MarkAsync(host, Id, "z", once);

        // The second command of the batch is applied after the first is committed, and so behind the repeat.
        BatchCommand[] batch = [BatchCommand.For(Id, new Mark("a")), BatchCommand.For(Id, new Open("a"))];
        List<Task> calls = [As("a", () => host.Client.Entities.ExecuteManyAsync(batch, Cancel))];
        await Eventually.HoldsAsync(() => RunsOf(Id, "a") == 1);
        calls.Add(MarkAsync(host, Id, "z", once));
        await Eventually.HoldsAsync(() => RunsOf(Id, "z") == 2);
        database.Gate.Release();
        await Eventually.HoldsAsync(() => RunsOf(Id, "a") == 2);
        calls.AddRange(OpenAsync(host, Id, "b"), OpenAsync(host, Id, Nobody));
        await Eventually.HoldsAsync(() => RunsOf(Id, "b") + RunsOf(Id, Nobody) == 2);
        database.Gate.Release(1000);
        await Task.WhenAll(calls).WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((3, 2), (RunsOf(Id, "a"), RunsOf(Id, "b")));

        var events = await EventsAsync(host, Id, count: 11);
        var expected = events.Select(one => new Marked(TenantOf(one.Context), SeenByHandler: TenantOf(one.Context)));
        Assert.Equal(expected, events.Select(one => ActorsJson.Read<Marked>(one.Data)));
    }

    [Fact]
    public async Task No_header_and_no_baggage_sets_a_context()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Ticket>());
        host.Http.DefaultRequestHeaders.Add("actors-context", """{"tenant":"a"}""");
        host.Http.DefaultRequestHeaders.Add("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        host.Http.DefaultRequestHeaders.Add("baggage", $"tenant=a,actors-context={Uri.EscapeDataString("""{"tenant":"a"}""")}");

        using var reply = await host.Http.PostAsJsonAsync("/v1/entities/tenant-ticket/http/commands/mark", new { tenant = "a" }, Cancel);

        reply.EnsureSuccessStatusCode();
        Assert.Empty(Assert.Single(await EventsAsync(host, "http", count: 1)).Context);
    }

    [Theory]
    [InlineData(null, false, null)]
    [InlineData(null, true, 3)]
    [InlineData("a", false, 5)]
    [InlineData("a", true, 5)]
    public void Only_a_row_with_a_context_has_a_format_that_the_previous_release_refuses(string? tenant, bool isSend, int? format)
    {
        var send = new StoredSend
        {
            Name = "n",
            Command = "mark",
            Body = "{}",
            DueAt = default,
            Kind = Kind,
            Key = "k",
            Chain = default,
            TriedSince = default,
            Metadata = Metadata.Of("trace", ActorsContext.Empty.With("tenant", tenant)),
        };
        var timer = new StoredTimer { Name = "n", Command = "mark", Body = "{}", DueAt = default, Metadata = send.Metadata };
        var state = isSend ? new EntityState { Sends = [send] } : new EntityState { Timers = [timer] };

        var read = StateJson.Read<EntityState>(StateJson.Write(state));

        Assert.Equal((format, send.Metadata), (read.Format, read.TimersAndSends.Single().Metadata));
    }

    [Fact]
    public void A_timer_of_the_previous_release_keeps_its_trace()
    {
        const string Released = """{"name":"n","command":"mark","body":"{}","dueAt":"2026-01-01T00:00:00+00:00","trace":"t"}""";

        var timer = StateJson.Read<StoredTimer>(Released);

        Assert.Equal(("t", Released), (timer.Trace, StateJson.Write(timer)));
    }

    /// <summary>Each commit of one record waits for a permit.</summary>
    private sealed class GatedDatabase(RecordKey gated) : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal SemaphoreSlim Gate { get; } = new(0);

        public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        {
            if (writes.Any(write => write.Key == gated)) Assert.True(await Gate.WaitAsync(Eventually.DefaultTimeout));
            return await Inner.CommitAsync(writes);
        }
    }
}
