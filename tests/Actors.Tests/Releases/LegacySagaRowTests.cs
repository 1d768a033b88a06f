using System.Text.Json.Nodes;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Tests.Sagas;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Releases;

/// <summary>Rows of sagas that only earlier releases write.</summary>
public sealed class LegacySagaRowTests
{
    [Fact]
    public void A_saga_without_the_flag_for_own_keys_keeps_sending_both_keys()
    {
        var call = IdempotencyKeyTests.CallOf(request => request.WithHeader("Idempotency-Key", "invoice-1"), ownKeys: false);
        var generated = IdempotencyKeys.OfUndone(IdempotencyKeyTests.UndoOf(call));

        Assert.Null(StepCommands.Make(call, out var command));
        Assert.Matches("^[0-9a-f]{32}$", generated);
        Assert.Equal($"invoice-1, {generated}", IdempotencyKeys.Of(call, command));
    }

    [Fact]
    public void A_repeated_signal_frees_a_saga_that_was_left_stuck_with_it()
    {
        var now = new Moment(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
        var signal = new SignalSaga("mail", "{}");
        var plan = Plan.With(Mail, step => step with { Class = SagaStepClass.Wait, Do = SagaCommand.SignalKind });
        var stuck = Calling(Mail) with { Status = SagaStatus.Stuck, Driver = null, LastError = new SagaError("mail", "timeout", "Late.") };
        var image = new RecordImage<SagaState>(SagaSignals.Add(stuck, signal, now, by: null), 1);

        var decision = SagaSignalMachine.Signal(SagaCommits.At(image, plan, now), signal);

        Assert.Equal(SagaStatus.Completed, decision.Next?.Status);
    }

    [Fact]
    public void The_trace_is_read_into_the_metadata()
    {
        var row = JsonNode.Parse(SagaRowTests.FullRow)!.AsObject();
        row.Remove("metadata");
        row["trace"] = "released";

        Assert.Equal(new Metadata("released"), StateJson.Read<SagaState>(row.ToJsonString()).Metadata);
    }
}
