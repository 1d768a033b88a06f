using Actors.Storage;

namespace Actors.Records;

/// <summary>Lets a scan skip a row that cannot be read, and reports it. README.md in this folder has the rules.</summary>
internal static class BadRows
{
    /// <summary>Returns the state of a row; null if it cannot be read.</summary>
    internal static TState? ReadOrSkip<TState>(this StoreService store, RecordType<TState> type, StoredRecord row)
        where TState : class
        => store.ReadOrSkip(row, stored => type.Read(stored));

    /// <summary>Returns what a pure function makes of a row; null if it throws.</summary>
    internal static T? ReadOrSkip<T>(this StoreService store, StoredRecord row, Func<StoredRecord, T?> read)
        where T : class
    {
        try
        {
            return read(row);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // JSON that is valid can still lack what the function needs.
            store.Note(row, exception as RecordFaultException ?? RecordFaults.Damaged(row.Key, exception));
            return null;
        }
    }

    /// <summary>Returns what a pure function makes of each row, except where it throws or returns null.</summary>
    internal static IAsyncEnumerable<T> ReadEach<T>(
        this IAsyncEnumerable<StoredRecord> rows, StoreService store, Func<StoredRecord, T?> read)
        where T : class
        => rows.Select(row => store.ReadOrSkip(row, read)).OfType<T>();

    /// <summary>Returns the rows that can be read, with their states.</summary>
    internal static async IAsyncEnumerable<(StoredRecord Row, TState State)> WithStates<TState>(
        this IAsyncEnumerable<StoredRecord> rows, StoreService store, RecordType<TState> type)
        where TState : class
    {
        await foreach (var row in rows)
        {
            if (store.ReadOrSkip(type, row) is { } state) yield return (row, state);
        }
    }

    internal static void Note(this StoreService store, StoredRecord row, RecordFaultException fault)
        => store.BadRecords.Note(row, fault.Message, fault.Cause);

    /// <summary>Reads a row. Its state is empty if it cannot be decrypted.</summary>
    internal static Task<RecordSnapshot> ReadAnyAsync(this StoreService store, RecordKey key, CancellationToken cancellationToken)
        => store.AskAsync(one => one.BadRecords.ReadAsync(key, cancellationToken));

    /// <summary>Opens a row as if it had another state, so that one decision can replace it by compare-and-set.</summary>
    internal static RecordCell<TState> OpenAs<TState>(
        this StoreRecords store, RecordSnapshot snapshot, RecordType<TState> type, TState standIn, TimeProvider time)
        where TState : class
    {
        // The invariants are about the true history of a record.
        var assumed = type with { ReadEarlier = _ => standIn, FindBreach = _ => null };
        var cell = new RecordCell<TState>(snapshot.Record!.Key, store, assumed, time, deactivate: _ => { });
        cell.Assume(snapshot);
        return cell;
    }

    /// <summary>Deletes a row unless it can be read. Returns whether there was one.</summary>
    /// <exception cref="RecordFaultException">The row has changed, or the store has failed.</exception>
    internal static async Task<bool> DeleteUnreadableAsync<TState>(this StoreRecords store, RecordType<TState> type, RecordKey key)
        where TState : class
    {
        if ((await store.ReadAnyAsync(key, CancellationToken.None)).Record is not { } row) return false;
        if (store.ReadOrSkip(type, row) is not null) throw RecordFaults.Fenced(key, "it can be read again");

        var write = new RecordWrite { Key = key, Action = WriteAction.Delete, ExpectedVersion = row.Version, Epoch = store.EpochOf(key) };
        WriteResult result;
        try
        {
            result = await store.CommitAsync(write);
        }
        catch (Exception exception)
        {
            throw RecordFaults.Unknown(key, exception);
        }

        return result == WriteResult.Committed ? true : throw RecordFaults.Fenced(key, $"another activation has written ({result})");
    }
}
