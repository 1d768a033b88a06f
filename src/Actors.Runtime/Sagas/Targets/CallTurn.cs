using Actors.Commands;
using Actors.RateLimits;

namespace Actors.Sagas.Targets;

/// <summary>Gets and holds what the limits of a step require for one call: a slot, a permit, or both.</summary>
internal sealed class CallTurn(SagaLimits limits, CallLimit? concurrency, StepRateLimit? rate) : IDisposable
{
    /// <summary>Marks a reply whose delay comes from a rate limit.</summary>
    internal const string RateLimitFact = "waitsForPermit";

    private readonly PermitQueue? _queue = limits.QueueOf(rate);
    private IDisposable? _slot;

    /// <summary>Null if the step has no rate limit.</summary>
    internal StepPermit? Permit { get; private set; }

    /// <summary>Returns the reply for a call that has lost its permit or its place in the queue, and should ask again soon.</summary>
    internal static CommandReply AskAgain(StepRateLimit rate) => HoldBack(rate.Explain(), PermitPool.Window);

    /// <param name="since">Since when the saga has been at this request.</param>
    /// <param name="interrupted">Ends the wait.</param>
    internal async Task<TurnOutcome> WaitAsync(DateTimeOffset since, CancellationToken interrupted)
    {
        if (!await HoldPermitAsync(since, interrupted)) return TurnOutcome.NoPermit;
        if (concurrency is not { } limit) return TurnOutcome.Ready;

        var slot = limits.TakeSlotAsync(limit, interrupted);

        // Another step can use the permit, which would expire here.
        if (!slot.IsCompleted) ReturnPermit();
        _slot = await slot;
        if (_slot is null) return TurnOutcome.NoSlot;
        return await HoldPermitAsync(since, interrupted) ? TurnOutcome.Ready : TurnOutcome.NoPermit;
    }

    /// <summary>Returns the reply for a call without a permit, which says when its saga should come back.</summary>
    internal CommandReply Postpone()
    {
        var detail = _queue!.IsUnreachable ? $"{rate!.Explain()} The silo that counts its calls does not answer." : rate!.Explain();
        return HoldBack(detail, _queue.Postpone());
    }

    /// <summary>Leaves the slot to a method that the saga no longer waits for.</summary>
    internal void KeepSlotUntil(Task method)
    {
        _ = FreeAsync(_slot);
        _slot = null;

        async Task FreeAsync(IDisposable? slot)
        {
            await method.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            slot?.Dispose();
        }
    }

    public void Dispose()
    {
        ReturnPermit();
        _slot?.Dispose();
    }

    private static CommandReply.Refused HoldBack(string detail, TimeSpan delay)
    {
        var refusal = new Refusal(ActorsErrorCode.Unavailable, detail) { Reason = SagaErrorCodes.HeldBack };
        return ServiceReply.Refuse(refusal.With(RateLimitFact, "true"), delay);
    }

    private async ValueTask<bool> HoldPermitAsync(DateTimeOffset since, CancellationToken interrupted)
    {
        while (_queue is not null && Permit is not { IsValid: true })
        {
            ReturnPermit();
            Permit = await _queue.TakeAsync(since, interrupted);
            if (Permit is null) return false;
        }

        return true;
    }

    private void ReturnPermit()
    {
        Permit?.Dispose();
        Permit = null;
    }
}

/// <summary>What the limits of a step have given to one call.</summary>
/// <param name="Permit">The permit; null without a rate limit.</param>
/// <param name="KeepSlotUntil">Keeps the call's slot taken until a method has ended.</param>
internal sealed record CallGrant(StepPermit? Permit, Action<Task> KeepSlotUntil);

/// <summary>How the wait for the limits of a step has ended.</summary>
internal enum TurnOutcome
{
    Ready,
    NoSlot,
    NoPermit,
}
