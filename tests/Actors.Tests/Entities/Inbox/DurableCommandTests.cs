using Actors.Commands;

namespace Actors.Tests.Entities.Inbox;

/// <summary>The calls of senders are those of earlier releases, whose receipts must answer them.</summary>
public sealed class DurableCommandTests
{
    private static readonly Guid Id = new("00112233-4455-6677-8899-aabbccddeeff");

    [Fact]
    public void A_send_is_identified_by_its_sender_its_name_and_its_time()
    {
        var call = DurableCommand.ForSend("add", "{}", Id, "send-7-1", new DateTimeOffset(255, TimeSpan.Zero));

        Assert.Equal(("send/00112233445566778899aabbccddeeff/send-7-1/ff", false), (call.RequestId, call.IgnoresBody));
    }

    [Fact]
    public void A_run_is_identified_by_its_id()
    {
        var call = DurableCommand.ForRun("add", "{}", "nightly-20260101T000000Z");

        Assert.Equal(("schedule/nightly-20260101T000000Z", false), (call.RequestId, call.IgnoresBody));
    }

    [Fact]
    public void An_event_has_an_id_for_each_name_of_its_command()
    {
        var call = DurableCommand.ForEvent(["add", "increase"], "{}", "totals", Id, TimeSpan.FromDays(1), isStored: false);

        Assert.Equal(($"subscription/totals/{Id}/add", true), (call.RequestId, call.IgnoresBody));
        Assert.Equal($"subscription/totals/{Id}/increase", Assert.Single(call.FormerRequestIds));
    }

    [Theory]
    [InlineData(ActorsErrorCode.Purged, nameof(CommandOutcome.Purged))]
    [InlineData(ActorsErrorCode.RequestIdReused, nameof(CommandOutcome.IdReused))]
    [InlineData(ActorsErrorCode.CommandRefused, nameof(CommandOutcome.Rejected))]
    [InlineData(ActorsErrorCode.Overloaded, nameof(CommandOutcome.Transient))]
    [InlineData(ActorsErrorCode.OutcomeUnknown, nameof(CommandOutcome.InDoubt))]
    [InlineData(ActorsErrorCode.StateUnreadable, nameof(CommandOutcome.NeedsBuild))]
    [InlineData(ActorsErrorCode.InvalidCommand, nameof(CommandOutcome.NeedsBuild))]
    [InlineData(ActorsErrorCode.HandlerFailed, nameof(CommandOutcome.HandlerFailed))]
    public void A_refusal_has_one_outcome(ActorsErrorCode code, string expected)
    {
        var outcome = CommandOutcome.Of(new CommandReply.Refused(new Refusal(code, "No.")));

        Assert.Equal(expected, outcome.GetType().Name);
    }
}
