using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// Says for each open request of a saga whether it is not sent or in doubt. A request leaves the round when it is done or refused.
/// <see cref="SagaRow"/> stores the round.
/// </summary>
/// <param name="Others">The state of the requests without an entry. Only the saga's plan tells which requests are open.</param>
/// <param name="Entries">The requests that have a state of their own.</param>
internal sealed record Round(RequestState Others, ImmutableDictionary<Round.Member, RequestState> Entries)
{
    /// <summary>A round in which no request has had an effect, or will have one.</summary>
    internal static Round NotSent { get; } = new(RequestState.NotSent.Instance, []);

    internal bool IsAnyInDoubt => Others is RequestState.InDoubt || Entries.ContainsValue(RequestState.InDoubt.Instance);

    /// <summary>Makes a round with an entry for each of its requests.</summary>
    internal static Round Of(IEnumerable<SagaRequest> requests, Func<SagaRequest, bool> isInDoubt)
        => NotSent with { Entries = requests.ToImmutableDictionary(Member.Of, request => RequestState.Open(isInDoubt(request))) };

    internal bool IsInDoubt(SagaRequest request) => Entries.GetValueOrDefault(Member.Of(request), Others) is RequestState.InDoubt;

    internal bool IsItemInDoubt(int item) => Entries.GetValueOrDefault(Member.Item(item), Others) is RequestState.InDoubt;

    /// <summary>Puts all open requests in doubt.</summary>
    internal Round WithAllInDoubt()
    {
        var notSent = Entries.Where(entry => entry.Value is not RequestState.InDoubt).Select(entry => entry.Key);
        return new Round(RequestState.InDoubt.Instance, Entries.RemoveRange(notSent));
    }

    /// <summary>Puts one item of the current batch in doubt.</summary>
    internal Round WithItemInDoubt(int item) => this with { Entries = Entries.SetItem(Member.Item(item), RequestState.InDoubt.Instance) };

    /// <summary>Removes the entry of an item that is no longer open.</summary>
    internal Round WithoutItem(int item) => this with { Entries = Entries.Remove(Member.Item(item)) };

    /// <summary>Names a request within its round. A round has either steps or the items of one loop, and all go in one direction.</summary>
    /// <param name="IsItem">Whether the request is that of an item.</param>
    /// <param name="Index">The index of the item in its list, or of the step in the plan.</param>
    internal readonly record struct Member(bool IsItem, int Index)
    {
        internal static Member Of(SagaRequest request) => request.Item is { } item ? Item(item) : Step(request.Step);

        internal static Member Step(int step) => new(IsItem: false, step);

        internal static Member Item(int item) => new(IsItem: true, item);
    }
}
