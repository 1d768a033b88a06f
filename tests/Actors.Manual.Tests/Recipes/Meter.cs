using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Recipes;

/// <summary>
/// Counts the usage of one customer in one month. For a longer window, first raise RequestRetention, and wait that long, because existing
/// receipts keep their expiry. Each use stores a receipt, so add up very frequent uses before you report them.
/// </summary>
[Entity("meter")]
public sealed class Meter : Entity<MeterState>, IHandle<Use>, IHandle<Close>
{
    // Less than half of RequestRetention (24 h), so a repeat finds its receipt or is refused.
    private static readonly TimeSpan Window = TimeSpan.FromHours(6);

    // An id of an entity has no slash.
    public static string IdOf(Use use)
        => FormattableString.Invariant($"{Uri.EscapeDataString(use.Customer)}.{use.At.UtcDateTime:yyyy-MM}");

    public HandlerResult Handle(Use command)
    {
        if (command.Units < 1) return Refuse("invalid-units", "Report at least 1 unit.");
        if (State.IsClosed) return Refuse("closed", $"Meter {Id} is billed.");
        if ((Now - command.At).Duration() > Window) return Refuse("out-of-window", "Report usage within 6 hours.");

        var at = command.At.UtcDateTime;
        var end = new DateTimeOffset(at.Year, at.Month, 1, 0, 0, 0, TimeSpan.Zero).AddMonths(1);
        return Update(State with { Units = State.Units + command.Units }).Schedule("close", end + Window, new Close());
    }

    public HandlerResult Handle(Close command)
        => State.IsClosed ? Reply() : Update(State with { IsClosed = true }).Send<Bill>(Id, new Raise(Cents: State.Units * 2));
}

public sealed record MeterState
{
    public long Units { get; init; }

    public bool IsClosed { get; init; }
}

public sealed record Use(string Id, string Customer, DateTimeOffset At, long Units) : ICommand<Meter>;

public sealed record Close : ICommand<Meter>;
