using Actors.Commands;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Short histories that are written by hand, for the arguments in the README of <c>Sagas/Execution</c>.</summary>
public sealed class QueuedRequestTests(SharedHistoryHost shared) : IClassFixture<SharedHistoryHost>
{
    [Fact]
    public Task Cancelling_a_saga_with_only_a_queued_request_takes_one_commit() => RunAsync("purchase", scene =>
    {
        var commits = scene.Store.CommitCount;

        scene.Act(SagaVerb.Cancel);

        Assert.Equal((SagaStatus.Compensated, commits + 1), (scene.Saga.Status, scene.Store.CommitCount));
        Assert.Empty(scene.Network.Messages);
    });

    [Fact]
    public Task A_cancellation_undoes_only_the_members_of_a_group_that_have_left() => RunAsync("group", scene =>
    {
        scene.GrantSlot("flight");

        scene.Act(SagaVerb.Cancel);

        Assert.Equal(["car", "flight"], scene.Saga.Undo);
    });

    [Fact]
    public Task An_activation_that_does_not_drive_the_saga_undoes_all_open_requests() => RunAsync("purchase", scene =>
    {
        scene.Silo.Forget(scene.Key);

        scene.Act(SagaVerb.Cancel);

        Assert.Equal(["reserve"], scene.Saga.Undo);
    });

    [Fact]
    public Task A_request_that_a_pause_has_counted_as_unsent_does_not_leave_before_the_resume_is_durable() => RunAsync("purchase", scene =>
    {
        // Both actions wait for the signal's commit, and are then applied together.
        scene.Silo.IsStoreSlow = true;
        scene.Signal();
        scene.Act(SagaVerb.Pause);
        scene.Act(SagaVerb.Resume);
        scene.Store.CommitOne();
        scene.Silo.Settle();

        scene.GrantSlot("reserve");

        Assert.Empty(scene.Network.Messages);
    });

    [Fact]
    public Task A_take_over_that_the_store_has_dropped_does_not_tell_what_is_in_flight() => RunAsync("purchase", scene =>
    {
        scene.GrantSlot("reserve");
        scene.Silo.Crash();
        scene.Silo.IsStoreSlow = true;
        scene.Wake();
        scene.Store.OverloadOne();
        scene.Silo.IsStoreSlow = false;

        scene.Act(SagaVerb.Cancel);

        Assert.Equal(["reserve"], scene.Saga.Undo);
    });

    [Fact]
    public Task A_request_whose_result_the_store_has_dropped_is_still_undone() => RunAsync("purchase", scene =>
    {
        scene.GrantSlot("reserve");
        scene.Silo.IsStoreSlow = true;
        scene.Answer("reserve", Scene.Done);
        scene.Store.OverloadOne();
        scene.Silo.IsStoreSlow = false;

        scene.Act(SagaVerb.Cancel);

        Assert.Equal(["reserve"], scene.Saga.Undo);
    });

    [Fact]
    public Task A_round_with_results_and_a_refusal_takes_one_commit() => RunAsync("group", scene =>
    {
        scene.GrantSlot("hotel");
        scene.GrantSlot("flight");
        var commits = scene.Store.CommitCount;

        scene.Answer("hotel", Scene.Done);
        scene.Answer("flight", HistoryTargets.Refuse(ActorsErrorCode.CommandRefused, "full"));
        scene.Answer("car", Scene.Done);

        Assert.Equal(["car", "hotel"], scene.Saga.Undo);
        Assert.Equal(commits + 1, scene.Store.CommitCount);
    });

    /// <summary>Starts a saga in which each request with a limit waits for its slot.</summary>
    private Task RunAsync(string definition, Action<Scene> test) => Task.Run(() => test(new Scene(shared.Host, definition)), Cancel);

    private sealed class Scene
    {
        private readonly HistoryOperator _operator;

        internal Scene(HistoryHost host, string definition)
        {
            var (loop, transcript) = (new HistoryLoop(), new Transcript());
            Key = RecordKey.Create(SagaKeys.Kind(definition), "one");
            Store = new HistoryStore(loop, transcript);
            Network = new HistoryNetwork(seed: 0, loop, transcript) { QueuedShare = 100 };
            Silo = new HistorySilo(host, loop, Store, Network, new DefectLog());
            _operator = new HistoryOperator(Silo, Store, Network, new HistoryTargets(seed: 0), transcript);
            _operator.Start(definition, Key.Key, number: 1, nonce: 1);
            Silo.Settle();
        }

        internal static CommandReply Done { get; } = new CommandReply.Done("{}", Version: 1, Replayed: false);

        internal RecordKey Key { get; }

        internal HistoryStore Store { get; }

        internal HistoryNetwork Network { get; }

        internal HistorySilo Silo { get; }

        internal SagaState Saga => Store.Read(Key);

        internal void Act(SagaVerb verb)
        {
            _operator.Act(Key, verb);
            Silo.Settle();
        }

        internal void Signal()
        {
            _operator.Signal(Key);
            Silo.Settle();
        }

        internal void Wake()
        {
            _ = Silo.CallAsync(Key, saga => saga.WakeAsync(CancellationToken.None).ReturnTrue());
            Silo.Settle();
        }

        internal void GrantSlot(string step)
        {
            Take<HistoryNetwork.SlotWait>(step).Slot.SetResult(Stream.Null);
            Silo.Settle();
        }

        internal void Answer(string step, CommandReply reply)
        {
            Take<HistoryNetwork.Request>(step).Reply.SetResult(reply);
            Silo.Settle();
        }

        private T Take<T>(string step)
            where T : HistoryNetwork.Message
        {
            var message = Network.Messages.OfType<T>().Single(one => one.Name.Contains($"/{step}", StringComparison.Ordinal));
            Network.Remove(message);
            return message;
        }
    }
}
