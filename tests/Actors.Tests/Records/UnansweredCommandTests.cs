using System.Text.Json;
using Actors.Records;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Records;

/// <summary>Orleans ends an activation only when its calls have ended. One without an answer would block the record for hours.</summary>
public sealed class UnansweredCommandTests : IAsyncLifetime
{
    private readonly CellBench _bench = new();

    public async ValueTask InitializeAsync() => await _bench.StartAsync();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(CommitFault.None, ActorsErrorCode.Fenced)]
    [InlineData(CommitFault.Busy, ActorsErrorCode.Fenced)]
    [InlineData(CommitFault.ThrowBefore, ActorsErrorCode.OutcomeUnknown)]
    internal async Task A_commit_that_is_under_way_when_a_read_ends_the_activation_is_answered(CommitFault fault, ActorsErrorCode code)
    {
        var zombie = await _bench.ActivateAsync();
        await zombie.AddAsync(1);
        var current = await _bench.ActivateAsync();
        await current.AddAsync(1);
        await current.AddAsync(1);
        var readArrives = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var commitArrives = new ManualResetEventSlim();
        _bench.Database.OnReceiptRead = _ => readArrives.Task;
        _bench.Fault(_ => commitArrives.Wait(Eventually.DefaultTimeout, Cancel) ? fault : throw new TimeoutException());

        var read = zombie.SpendAsync(100, "refused");
        var write = zombie.AddAsync(10);
        await zombie.VersionAsync();
        readArrives.SetResult();
        Assert.Equal(ActorsErrorCode.Fenced, await FaultOfAsync(read));
        commitArrives.Set();

        Assert.Equal(code, await FaultOfAsync(write));
        Assert.Equal(1, zombie.Deactivations);
        Assert.Equal(3, (await _bench.StoredAsync()).State!.Sum);
    }

    [Fact]
    public async Task A_command_is_refused_whatever_keeps_its_event_from_being_declared()
    {
        var type = new RecordType<Tally> { DeclareEvent = (_, _) => throw new JsonException("The row is damaged.") };
        var cell = await _bench.ActivateAsync(type: type);

        Assert.Equal(ActorsErrorCode.Fenced, await FaultOfAsync(cell.AddAsync(1)));
        Assert.Equal(0, await cell.ReadConfirmedAsync());
    }

    private static async Task<ActorsErrorCode> FaultOfAsync(Task call)
        => (await Assert.ThrowsAsync<RecordFaultException>(() => call.WaitAsync(Eventually.DefaultTimeout, Cancel))).Code;
}
