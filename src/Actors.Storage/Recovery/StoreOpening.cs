using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Opens the databases of a store, after it has checked all of them. One that is down is opened later.</summary>
internal sealed partial class StoreOpening(IReadOnlyList<IRecordDatabase> databases, IReadOnlyList<IStoreMember> members, ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<SlotRange> _ranges = SlotRange.Split(databases.Count);
    private string[]? _ids;

    internal Action? BeforeCreate { get; init; }

    /// <summary>Returns the positions of the databases that are down. Call <see cref="OpenLaterAsync"/> for each.</summary>
    internal async Task<IReadOnlyList<int>> OpenAsync(CancellationToken cancellationToken)
    {
        var found = await CheckAsync(cancellationToken).ConfigureAwait(false);
        if (found.All(database => database.Facts is { IsEmpty: true })) BeforeCreate?.Invoke();
        List<int> down = [];
        foreach (var (index, database) in found.Index())
        {
            if (database.Outage is null)
            {
                await databases[index].MigrateAsync(_ranges[index], cancellationToken).ConfigureAwait(false);
                continue;
            }

            members[index].Expect(_ids![index]);
            LogDown(_ranges[index], database.Outage.Message);
            down.Add(index);
        }

        _ids ??= [.. databases.Select(database => database.Id)];
        foreach (var (index, database) in found.Index())
        {
            if (database.Facts is { Members: null }) await JoinAsync(index, cancellationToken).ConfigureAwait(false);
        }

        return down;
    }

    /// <summary>Tries until the database is open, or the store closes.</summary>
    internal async Task OpenLaterAsync(int index, CancellationToken closing)
    {
        string? logged = null;
        while (!closing.IsCancellationRequested)
        {
            try
            {
                await OpenOneAsync(index, closing).ConfigureAwait(false);
                LogOpened(members[index].Place);
                return;
            }
            catch (Exception exception)
            {
                if (exception.Message != logged && !closing.IsCancellationRequested) LogDown(_ranges[index], exception.Message);
                logged = exception.Message;
            }

            await Task.Delay(Pause, TimeProvider.System, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Inspected[]> CheckAsync(CancellationToken cancellationToken)
    {
        var found = await InspectAllAsync(cancellationToken).ConfigureAwait(false);

        // Another silo may have created the store between two of the answers.
        if (MemberRules.Explain(found, MemberRules.RecordedIds(found)) is not null)
        {
            found = await InspectAllAsync(cancellationToken).ConfigureAwait(false);
        }

        _ids = MemberRules.RecordedIds(found);
        if (MemberRules.Explain(found, _ids) is { } fault) throw members[0].Refuse(fault);

        // Without recorded ids, nobody could tell later whether the missing one is the right one.
        var outage = found.Select(database => database.Outage).OfType<Exception>().FirstOrDefault();
        if (outage is not null && _ids is null) ExceptionDispatchInfo.Throw(outage);
        return found;
    }

    private async Task<Inspected[]> InspectAllAsync(CancellationToken cancellationToken)
        => await Task.WhenAll(members.Select(member => InspectAsync(member, cancellationToken))).ConfigureAwait(false);

    private static async Task<Inspected> InspectAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        try
        {
            return new Inspected(member.Place, await member.InspectAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception exception) when (member.IsOutage(exception))
        {
            return new Inspected(member.Place, Facts: null, exception);
        }
    }

    private async Task OpenOneAsync(int index, CancellationToken cancellationToken)
    {
        var facts = await members[index].InspectAsync(cancellationToken).ConfigureAwait(false);
        Inspected[] found = [.. members.Select((member, at) => new Inspected(member.Place, at == index ? facts : null))];
        if (MemberRules.Explain(found, _ids) is { } fault) throw members[index].Refuse(fault);
        await databases[index].MigrateAsync(_ranges[index], cancellationToken).ConfigureAwait(false);
        if (facts.Members is null) await JoinAsync(index, cancellationToken).ConfigureAwait(false);
    }

    private Task JoinAsync(int index, CancellationToken cancellationToken)
        => members[index].JoinAsync(string.Join(',', _ids!), cancellationToken);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The records of the slots {Slots}, and all lists and events, are unavailable until their database can be used. {Fault}")]
    private partial void LogDown(SlotRange slots, string fault);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Place} is available now.")]
    private partial void LogOpened(string place);
}
