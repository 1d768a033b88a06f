using Actors.Sagas;

namespace Actors.Tests.Model.Builds;

/// <summary>What the grains of all nodes have stored: the seat of each order, and a receipt for each request, as the manual says.</summary>
internal sealed class Seats
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _receipts = [];
    private readonly Dictionary<string, int> _taken = [];

    internal int TakenBy(string order)
    {
        lock (_lock) return _taken.GetValueOrDefault(order);
    }

    /// <summary>Executes a step or its undo. Returns whether that has changed anything.</summary>
    internal bool Execute(string order, StepInvocation call)
    {
        lock (_lock)
        {
            if (!_receipts.Add(call.IdempotencyKey)) return false;
            if (call.Undoes is { } step)
            {
                // The receipt also turns away a step that arrives after its undo.
                var wasNeverExecuted = _receipts.Add(step);
                if (wasNeverExecuted && call.IsInDoubt) return false;
            }

            _taken[order] = _taken.GetValueOrDefault(order) + (call.Undoes is null ? 1 : -1);
            return true;
        }
    }
}

[Alias("tests.order-seat-grain")]
internal interface IOrderSeatGrain : IGrainWithStringKey
{
    [Alias("Execute")]
    Task ExecuteAsync(StepInvocation call);
}

internal sealed class OrderSeatGrain(Seats seats) : Grain, IOrderSeatGrain
{
    /// <summary>Every other order loses the first reply to its step, and to its undo.</summary>
    public Task ExecuteAsync(StepInvocation call)
    {
        var order = this.GetPrimaryKeyString();
        var losesReply = seats.Execute(order, call) && order[^1] % 2 == 0;
        return losesReply ? throw new IOException("The reply is lost.") : Task.CompletedTask;
    }
}
