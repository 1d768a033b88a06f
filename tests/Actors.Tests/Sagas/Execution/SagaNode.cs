using Actors.Attempts;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.Sagas;

/// <summary>One activation: a cell and a driver on a scheduler of their own, as a grain has.</summary>
internal sealed class SagaNode : ISagaHost, IDisposable
{
    private readonly SagaWorld _world;
    private readonly RecordCell<SagaState> _cell;
    private readonly SagaCommitter _committer;
    private readonly SagaDriver _driver;
    private readonly TaskScheduler _turns = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private volatile bool _dead;
    private Task _mayCommit = Task.CompletedTask;

    internal SagaNode(SagaWorld world)
    {
        _world = world;
        var type = world.Registry.RecordType with { ReservedBytes = world.ReservedBytes };
        _cell = new RecordCell<SagaState>(
            SagaWorld.Key, new CrashingStore(this, world), type, TimeProvider.System, _ => { });
        var log = new SagaLog(SagaWorld.Key, NullLogger.Instance);
        _committer = new SagaCommitter(SagaWorld.Key, _cell, world.Registry, SagaWorld.Options, Process, log);
        var sender = new StepSender(this, _committer.Round, TimeProvider.System);
        _driver = new SagaDriver(SagaWorld.Key, _committer, world.Registry, this, sender, log);
    }

    public string Process => "node";

    internal Task LoadAsync() => Turn(() => _cell.LoadAsync(TestContext.Current.CancellationToken));

    /// <summary>Starts the saga if it is not there yet, else takes it over; ends when this node drives it no more.</summary>
    internal Task DriveAsync() => Turn(async () =>
    {
        try
        {
            if (!_cell.Image.Exists)
            {
                var input = ActorsJson.Write(SagaWorld.Input);
                var origin = new SagaOrigin(AttemptKeys.NonceOf(Random.Shared.NextInt64()), AttemptTrace.Current);
                var turn = await CommitAsync(
                    context => SagaMachine.Start(context, new StartSaga { Input = input }, SagaState.HashOf(input), origin));
                if (turn.Created) _driver.Drive();
            }
            else
            {
                await _driver.WakeAsync();
            }

            await _driver.Running;
        }
        catch (RecordFaultException)
        {
            // This activation is at its end; the next one reads the row.
        }
    });

    /// <summary>Cancels the saga in the turn that takes it over, so that both writes are decided before the driver begins.</summary>
    internal Task TakeOverAndCancelAsync() => Turn(async () =>
    {
        // On a busy machine, another thread could end the first commit before this one has begun to wait for it.
        var decided = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _mayCommit = decided.Task;
        var waking = _driver.WakeAsync();
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = "1" };
        var cancelling = CommitAsync(context => SagaOperatorMachine.Act(context, cancel));
        decided.SetResult();
        await Task.WhenAll(cancelling, waking);
        _driver.Drive();
        await _driver.Running;
    });

    /// <summary>Starts the saga, and hands it over before its first call.</summary>
    internal Task StartAndHandOverAsync() => Turn(async () =>
    {
        var start = new StartSaga { Input = ActorsJson.Write(SagaWorld.Input) };
        var origin = new SagaOrigin(Nonce: 1, AttemptTrace.Current);
        await CommitAsync(context => SagaMachine.Start(context, start, "", origin));
        await CommitAsync(SagaMachine.HandOver);
    });

    internal Task CancelAsync() => ActAsync(SagaVerb.Cancel);

    internal Task<Refusal?> ActAsync(SagaVerb verb, string? notExecuted = null) => Turn(async () =>
    {
        try
        {
            var action = new ActOnSaga { Verb = verb, RequestId = Guid.NewGuid().ToString(), NotExecuted = notExecuted };
            var turn = await CommitAsync(context => SagaOperatorMachine.Act(context, action));
            if (turn.Refusal is null) _driver.Drive();
            await _driver.Running;
            return turn.Refusal;
        }
        catch (RecordFaultException)
        {
            return new Refusal(ActorsErrorCode.Fenced, "This activation is at its end.");
        }
    });

    internal Task StopAsync() => Turn(_driver.StopAsync);

    public bool HasEnded(string process) => true;

    public Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken) => _world.SendAsync(this, call);

    public void Deactivate()
    {
    }

    public void Dispose() => _driver.Dispose();

    internal void Kill() => _dead = true;

    internal void Require()
    {
        if (_dead) throw new IOException("The node is dead.");
    }

    private Task<MachineReply> CommitAsync(Func<DecisionContext, Decision<SagaState, MachineReply>> decide)
        => _committer.CommitAsync(context => decide(context with { KnownPlan = _world.Plan }));

    private Task Turn(Func<Task> work)
        => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _turns).Unwrap();

    private Task<T> Turn<T>(Func<Task<T>> work)
        => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _turns).Unwrap();

    private sealed class CrashingStore(SagaNode node, SagaWorld world) : StoreRecords(world.Store)
    {
        internal override async Task<WriteResult> CommitAsync(RecordWrite write)
        {
            await node._mayCommit;
            world.Pass(node);
            var result = await world.Store.CommitAsync(write);
            world.Pass(node);
            return result;
        }
    }
}
