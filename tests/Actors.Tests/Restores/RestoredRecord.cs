using Actors.Records;
using Actors.Tests.Records;

namespace Actors.Tests.Restores;

/// <summary>A record with its clock, for machines. It can be recovered, which loads it again at a new epoch and starts a hold.</summary>
internal sealed class RestoredRecord<TState>
    where TState : class
{
    internal const long Epoch = 31_000_000_000_000;

    private static readonly DateTimeOffset Start = new(2026, 12, 26, 0, 0, 0, TimeSpan.Zero);

    private TimeSpan _elapsed;
    private TimeSpan _holdUntil;

    internal RecordImage<TState> Image { get; private set; }

    internal Moment Now => new(_elapsed, Start + _elapsed) { HoldLeft = _holdUntil > _elapsed ? _holdUntil - _elapsed : TimeSpan.Zero };

    internal void Recover(double holdSeconds)
    {
        var state = Image.State is { } kept ? StateJson.Read<TState>(StateJson.Write(kept)) : null;
        Image = new RecordImage<TState>(state, Image.Version, Epoch);
        _elapsed = TimeSpan.Zero;
        _holdUntil = TimeSpan.FromSeconds(holdSeconds);
    }

    internal void Pass(double seconds) => _elapsed += TimeSpan.FromSeconds(seconds);

    internal TReply Apply<TReply>(Decision<TState, TReply> decision)
    {
        if (decision.Writes) Image = Image.Apply(decision, Now);
        return decision.Reply;
    }
}
