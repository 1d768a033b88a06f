using Actors.Commands;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Sagas;

public sealed class SagaBreakpointTests : ISagaHost
{
    private readonly TaskCompletionSource<CommandReply> _reply = new();

    string ISagaHost.Process => "node";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_step_that_stops_at_a_breakpoint_is_not_in_doubt(bool debugged)
    {
        var time = new FakeTimeProvider();
        var state = new SagaState
        {
            Definition = "trip",
            DefinitionVersion = 2,
            PlanHash = TripSaga.Plan.Hash,
            Input = new JsonText("""{"id":"a","amount":1}"""),
            InputHash = "",
            Status = SagaStatus.Running,
            Direction = SagaDirection.Forward,
            Cursor = 1,
            Start = 1,
            Driver = "silo",
            CallSince = time.GetUtcNow(),
            StartedAt = time.GetUtcNow(),
            UpdatedAt = time.GetUtcNow(),
        };
        var calls = new SagaCalls(new StepSender(this, new OpenRound(() => new(state, Version: 1)), time) { IsDebugged = () => debugged });
        var call = new StepCall("t", TripSaga.Blueprint, state, new SagaAttempt(1, Undo: false, 1, InDoubt: false), time.GetUtcNow());
        var attempt = calls.AttemptAsync(call, TestContext.Current.CancellationToken);

        time.Advance(SagaRetry.DefaultTimeout * 2);
        _reply.SetResult(new CommandReply.Done("{}", 1, Replayed: false));
        var failure = await attempt as CallOutcome.Failed;
        Assert.Equal(debugged ? null : FailureKind.Unanswered, failure?.Kind);
    }

    bool ISagaHost.HasEnded(string process) => false;

    Task<CommandReply> ISagaHost.SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken) => _reply.Task;

    void ISagaHost.Deactivate()
    {
    }
}
