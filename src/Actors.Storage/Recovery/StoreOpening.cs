using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Opens the databases of a store, after it has checked all of them. One that is down is opened later.</summary>
internal sealed partial class StoreOpening(
    IReadOnlyList<IStoreDriver> databases, IReadOnlyList<IStoreMember> members, SlotRouter router, ILogger logger)
{
    private readonly bool _canGrow = members.All(member => member.Server is not null);
    private Lineup _lineup = null!;
    private string[] _founders = [];

    internal Action? BeforeCreate { get; init; }

    /// <inheritdoc cref="RecordStoreOptions.ExpectedId"/>
    internal string? ExpectedId { get; init; }

    /// <summary>Returns the positions of the databases that are down. Call <see cref="OpenLaterAsync"/> for each.</summary>
    internal async Task<IReadOnlyList<int>> OpenAsync(CancellationToken cancellationToken)
    {
        var found = await CheckAsync(cancellationToken).ConfigureAwait(false);
        if (_canGrow && found.All(database => database.Facts is { IsEmpty: true })) BeforeCreate?.Invoke();
        var isMemberMissing = _lineup.Roster?.Members.Except(found.Select(database => database.Facts?.Id)).Any() is true;
        List<int> down = [];
        foreach (var (index, database) in found.Index())
        {
            router.SetSlots(index, _lineup.Slots[index]);

            // An empty database may be at the address of the missing member, and must then stay empty for its restore.
            if (database.Facts is { } facts && !(facts.IsEmpty && isMemberMissing))
            {
                await databases[index].MigrateAsync(_lineup.Slots[index], cancellationToken).ConfigureAwait(false);
                continue;
            }

            members[index].Server?.Expect(IsPlacedFounder(index) ? _lineup.Founders![index] : "");
            if (database.Outage is { } outage) LogDown(outage.Message);
            down.Add(index);
        }

        _founders = _lineup.Founders ?? [.. databases.Select(database => database.Id)];
        router.SetFounders(_founders);
        foreach (var (index, database) in found.Index())
        {
            if (database.Facts is not { Members: null } || !IsPlacedFounder(index)) continue;
            await JoinAsync(index, cancellationToken).ConfigureAwait(false);
        }

        return down;
    }

    /// <summary>Whether the position in the settings says which founder a database is.</summary>
    private bool IsPlacedFounder(int index) => _lineup.Roster is null && !_lineup.Slots[index].IsEmpty;

    private async Task<Inspected[]> CheckAsync(CancellationToken cancellationToken)
    {
        var found = await InspectAllAsync(cancellationToken).ConfigureAwait(false);

        // Another silo may have created or changed the store between two of the answers.
        if (Lineup.Of(found, _canGrow).Fault is not null) found = await InspectAllAsync(cancellationToken).ConfigureAwait(false);
        _lineup = Lineup.Of(found, _canGrow);
        if (_lineup.Fault is { } fault) throw members[0].Refuse(fault);

        // Without recorded ids, nobody could tell later whether the missing one is the right one.
        var outage = found.Select(database => database.Outage).OfType<Exception>().FirstOrDefault();
        if (outage is not null && _lineup.Founders is null) ExceptionDispatchInfo.Throw(outage);
        if (ExplainUnexpected(found) is { } unexpected) throw members[0].Refuse(unexpected);
        return found;
    }

    private string? ExplainUnexpected(Inspected[] found)
    {
        if (string.IsNullOrWhiteSpace(ExpectedId)) return null;
        var present = found.Select(database => database.Facts).Where(facts => facts is { IsSpare: false }).Select(facts => facts!.Id);
        string?[] ids = [.. present.Union(_lineup.Founders ?? []).Union(_lineup.Roster?.Members ?? [])];
        if (ids.Contains(ExpectedId.Trim(), StringComparer.OrdinalIgnoreCase)) return null;
        var state = ids.Length == 0 ? "is empty" : $"belongs to the store {string.Join(", ", ids)}";
        return $"{members[0].Place} {state}, but Actors:Storage:ExpectedId is '{ExpectedId}'. Nothing was changed. Correct the address, or "
            + "restore a backup. To use this one, remove the setting.";
    }

    private async Task<Inspected[]> InspectAllAsync(CancellationToken cancellationToken)
        => await Task.WhenAll(members.Select(member => InspectAsync(member, cancellationToken))).ConfigureAwait(false);

    private static async Task<Inspected> InspectAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        try
        {
            return new Inspected(member.Place, await member.InspectAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception exception) when (member.Server?.IsOutage(exception) is true)
        {
            return new Inspected(member.Place, Facts: null, exception);
        }
    }

    internal async Task OpenLaterAsync(int index, CancellationToken cancellationToken)
    {
        var facts = await members[index].InspectAsync(cancellationToken).ConfigureAwait(false);
        if (ExplainLate(index, facts) is { } fault) throw members[index].Refuse(fault);
        var slots = IsPlacedFounder(index) ? _lineup.Slots[index] : SlotRange.Parse(facts.Slots);
        router.SetSlots(index, slots);
        await databases[index].MigrateAsync(slots, cancellationToken).ConfigureAwait(false);
        router.Update();
        if (facts.Members is null && IsPlacedFounder(index)) await JoinAsync(index, cancellationToken).ConfigureAwait(false);
        LogOpened(members[index].Place);
    }

    private string? ExplainLate(int index, DatabaseFacts facts)
    {
        if (IsPlacedFounder(index))
        {
            var founders = members.Take(_founders.Length).Select((member, at) => new Inspected(member.Place, at == index ? facts : null));
            return MemberRules.Explain([.. founders], _founders);
        }

        var others = databases.Where((_, at) => at != index).Select(database => database.Id);
        return Lineup.ExplainLate(new Inspected(members[index].Place, facts), router.Map, others);
    }

    private Task JoinAsync(int index, CancellationToken cancellationToken)
        => members[index].JoinAsync(string.Join(',', _founders), cancellationToken);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A database cannot be used yet. If it is a member, its records, and all lists and events, are unavailable. {Fault}")]
    internal partial void LogDown(string fault);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Place} is available now.")]
    private partial void LogOpened(string place);
}
