using System.Globalization;
using Actors.Records;
using Actors.Storage;

namespace Actors.Tests.Records;

/// <summary>A cell with a grain's scheduling around it. Replies are the sum after the command.</summary>
internal sealed class TallyCell
{
    private readonly RecordCell<Tally> _cell;
    private readonly TaskScheduler _turns;

    internal TallyCell(RecordStore store, RecordKey key, TaskScheduler turns, TimeProvider time, RecordType<Tally>? type = null)
    {
        _turns = turns;
        _cell = new RecordCell<Tally>(
            key, new StoreRecords(store), type ?? new RecordType<Tally>(), time, _ => Deactivations++, () => Blocks++);
    }

    internal int Deactivations { get; private set; }

    /// <summary>How often a wait for someone else's transaction has begun.</summary>
    internal int Blocks { get; private set; }

    internal Task LoadAsync() => Turn(async () =>
    {
        await _cell.LoadAsync(TestContext.Current.CancellationToken);
        return 0;
    });

    internal Task<long> AddAsync(long amount, string? requestId = null) => Turn(() => _cell.ExecuteAsync(
        (image, _) =>
        {
            var next = (image.State ?? new Tally(0)) with { Sum = (image.State?.Sum ?? 0) + amount };
            return Decide.Write(next, next.Sum, [new RecordEvent("added", amount)]);
        },
        Identity(requestId, amount)));

    /// <summary>Refuses with -1 if the sum would fall below zero.</summary>
    internal Task<long> SpendAsync(long amount, string? requestId = null) => Turn(() => _cell.ExecuteAsync(
        (image, _) => (image.State?.Sum ?? 0) < amount
            ? Decide.Keep<Tally, long>(-1)
            : Decide.Write(new Tally(image.State!.Sum - amount), image.State.Sum - amount),
        Identity(requestId, amount)));

    internal Task<long> WriteTextAsync(int length) => Turn(() => _cell.ExecuteAsync(
        (image, _) => Decide.Write(new Tally(image.State?.Sum ?? 0, new string('x', length)), 0L)));

    /// <summary>Writes an event of something that was due.</summary>
    internal Task<long> SettleAsync() => Turn(() => _cell.ExecuteAsync((image, _) => Decide.Write(image.State!, 0L, [new RecordEvent("expired", "due", IsDue: true)])));

    internal Task<long> WakeInAsync(TimeSpan time)
        => Turn(() => _cell.ExecuteAsync((_, _) => Decide.Write(new Tally(0), 0L, due: DueChange.In(time))));

    internal Task<bool> RemoveAsync() => Turn(() => _cell.ExecuteAsync((_, _) => Decide.Remove<Tally, bool>(true)));

    internal Task<long> ThrowAsync() => Turn(() => _cell.ExecuteAsync<long>((_, _) => throw new InvalidOperationException("A handler's own fault.")));

    internal Task<long> ThrowAboveAsync(long sum, string? requestId = null) => Turn(() => _cell.ExecuteAsync(
        (image, _) => image.State!.Sum > sum ? throw new OverflowException() : Decide.Keep<Tally, long>(image.State.Sum),
        Identity(requestId, 0)));

    internal Task<long> ReadAsync() => Turn(() => _cell.ExecuteAsync((image, _) => Decide.Keep<Tally, long>(image.State?.Sum ?? 0)));

    internal Task<long> ReadConfirmedAsync() => Turn(() => _cell.ReadAsync((image, _) => image.State?.Sum ?? 0));

    internal Task<DateTimeOffset> UtcAsync() => Turn(() => Task.FromResult(_cell.Now.Utc));

    internal Task<DateTimeOffset?> BlockedSinceAsync() => Turn(() => Task.FromResult(_cell.BlockedSince));

    internal Task<bool> DrainAsync() => Turn(async () =>
    {
        await _cell.DrainAsync();
        return true;
    });

    internal Task<long> VersionAsync() => Turn(() => Task.FromResult(_cell.Image.Version));

    private static RequestIdentity<long>? Identity(string? requestId, long amount) => requestId is null ? null : new RequestIdentity<long>(
        requestId,
        new Guid((int)amount, 0, 0, new byte[8]),
        TimeSpan.FromHours(1),
        reply => reply.ToString(CultureInfo.InvariantCulture),
        receipt => long.Parse(receipt.Reply, CultureInfo.InvariantCulture));

    private Task<T> Turn<T>(Func<Task<T>> work)
        => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _turns).Unwrap();
}
