using Actors.Calls;
using Actors.Commands;

namespace Actors.Entities;

/// <summary>
/// The commands of a batch for one entity. Each call offers the next commands too, which the entity may execute in one more write.
/// README.md in this folder says why that keeps their order. Not thread-safe.
/// </summary>
internal sealed class CommandSequence
{
    private const int OfferMax = 99;

    private static readonly Refusal InDoubt = new(
        ActorsErrorCode.OutcomeUnknown,
        "This item was sent together with an earlier one, and the outcome is unknown. Retry with the same request id, "
        + "or read the current state first.");

    private readonly GrainCalls _grains;
    private readonly string _type;
    private readonly string _id;
    private readonly CommandCall[] _calls;
    private readonly CommandReply?[] _replies;
    private int _offer = OfferMax;
    private int _doubtEnd;

    internal CommandSequence(GrainCalls grains, IReadOnlyList<BatchCommand> commands)
    {
        (_grains, _type, _id) = (grains, commands[0].Type, commands[0].Id);
        _replies = new CommandReply?[commands.Count];

        // Without a receipt, a repeat would be decided again, on the state that the later commands have left.
        var calls = commands.Select(command => EntityClient.CallOf(command.Command, command.Json, command.Options));
        _calls = [.. calls.Select((call, place) => place < commands.Count - 1 ? call with { KeepsReply = true } : call)];
    }

    /// <summary>Whether an earlier call has executed the command at a place.</summary>
    internal bool HasReply(int place) => _replies[place] is not null;

    /// <summary>Executes the command at a place. Call it in order, each time after the last one has ended.</summary>
    /// <exception cref="ActorsException">The command was refused, or the call has failed.</exception>
    internal async Task<Executed> ExecuteAsync(int place, CancellationToken cancellationToken)
    {
        if (EntityClient.Validate(_type, _id) is { } wrong) throw new EntityRefusedException(_type, _id, wrong);
        if (!HasReply(place)) await SendAsync(place, cancellationToken).ConfigureAwait(false);
        return EntityClient.Accept(_type, _id, _replies[place]!);
    }

    /// <summary>Corrects an outcome that says that nothing was done, if an earlier call has or may have executed the command.</summary>
    internal BatchOutcome<Executed> Correct(int place, BatchOutcome<Executed> outcome)
    {
        if (outcome.Error is not { } error || error.Code.Decides() || error.Code == ActorsErrorCode.OutcomeUnknown) return outcome;
        try
        {
            if (_replies[place] is { } reply) return new BatchOutcome<Executed>(EntityClient.Accept(_type, _id, reply));
        }
        catch (EntityRefusedException refused)
        {
            return new BatchOutcome<Executed>(refused);
        }

        return place < _doubtEnd ? new BatchOutcome<Executed>(new ActorsException(InDoubt, error)) : outcome;
    }

    private async Task SendAsync(int place, CancellationToken cancellationToken)
    {
        var call = _calls[place];
        var offered = Offer(place);
        var doubtBefore = _doubtEnd;
        var attempts = 0;
        if (offered.Length > 0) _doubtEnd = Math.Max(_doubtEnd, place + 1 + offered.Length);
        try
        {
            var reply = await _grains.InvokeAsync(AttemptAsync, repeatable: call.RequestId is not null, cancellationToken)
                .ConfigureAwait(false);
            var following = (reply as CommandReply.Done)?.Following ?? [];
            _replies[place] = reply;
            following.CopyTo(_replies, place + 1);

            // An entity that takes few, as in a repeat, is not sent all of them again and again.
            _offer = Math.Min(OfferMax, (2 * following.Length) + 1);
            if (!WasRepeatedInDoubt()) _doubtEnd = doubtBefore;
        }
        catch (ActorsException exception) when (!WasRepeatedInDoubt() && exception.Code != ActorsErrorCode.OutcomeUnknown)
        {
            _doubtEnd = doubtBefore;
            throw;
        }

        // A call without an id is only repeated if nothing has happened.
        bool WasRepeatedInDoubt() => attempts > 1 && call.RequestId is not null;

        Task<CommandReply> AttemptAsync(CancellationToken attempt)
        {
            var offers = ++attempts == 1 && offered.Length > 0;
            var sent = offers ? call with { Following = offered } : EntityClient.ForAttempt(call, attempts);
            return EntityClient.Grain(_grains, _type, _id).ExecuteAsync(sent, attempt);
        }
    }

    /// <summary>A call with a request id is repeated if its outcome is unknown, so it is only followed by others with one.</summary>
    private CommandCall[] Offer(int place)
    {
        var hasId = _calls[place].RequestId is not null;
        var length = 0L;
        return [.. _calls.Skip(place + 1).Take(_offer).TakeWhile(Fits)];

        bool Fits(CommandCall next)
        {
            length += next.Body?.Length ?? 0;
            return length <= CommandCall.FollowingLengthMax && hasId == (next.RequestId is not null);
        }
    }
}
