using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Actors.Storage.Sqlite;

/// <summary>
/// Clears the unused middle of the file's pages, where SQLite leaves copies of the rows that it has moved. README.md in this folder has
/// the safety argument.
/// </summary>
/// <remarks>Dispose it after the connections. On Unix, closing any handle of a file releases all of the process's locks on it.</remarks>
internal sealed class PageGaps(string path, SqliteThread writer) : IDisposable
{
    /// <summary>Commits wait while this many pages are cleared.</summary>
    private const int PagesPerTurn = 256;

    /// <summary>A page that is no B-tree page begins with a page number. Below this, its first byte cannot be taken for a type.</summary>
    private const long PagesMax = 0x02000000;

    /// <summary>SQLite locks these bytes, and keeps no data in their page.</summary>
    private const long LockedOffset = 0x40000000;

    private readonly Lock _gate = new();
    private SafeFileHandle? _file;
    private bool _isDisposed;

    private SafeFileHandle Handle
    {
        get
        {
            lock (_gate)
            {
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                return _file ??= File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            }
        }
    }

    /// <summary>Afterwards, neither the file nor its log has a text that was replaced before this call.</summary>
    /// <exception cref="IOException">Another connection is in the way. Call it again.</exception>
    internal async Task ClearAsync(CancellationToken cancellationToken)
    {
        var (pageSize, pages) = await writer.RunAsync(Begin, cancellationToken).ConfigureAwait(false);
        var found = await Task.Run(() => Find(pageSize, pages, cancellationToken), cancellationToken).ConfigureAwait(false);
        foreach (var offsets in found.Chunk(PagesPerTurn))
        {
            await writer.RunAsync(session => Clear(session, offsets, pageSize), cancellationToken).ConfigureAwait(false);

            // Otherwise the next checkpoint would flush them, while commits wait.
            await Task.Run(() => RandomAccess.FlushToDisk(Handle), cancellationToken).ConfigureAwait(false);
        }

        await writer.RunAsync(EmptyLog, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _file?.Dispose();
        }
    }

    /// <summary>Returns the pages to search.</summary>
    private static (int PageSize, long Pages) Begin(SqliteSession session)
    {
        EmptyLog(session);
        var pageSize = (int)(long)session.Scalar("pragma page_size")!;
        var pages = (long)session.Scalar("pragma page_count")!;

        // The pages that auto_vacuum adds can begin like any other.
        var hasKnownPages = pages < PagesMax && session.Scalar("pragma auto_vacuum") is 0L;
        if (hasKnownPages) return (pageSize, pages);
        session.Vacuum();
        return (pageSize, 0);
    }

    /// <summary>Moves all pages from the log into the file. Returns a number that changes when another connection commits.</summary>
    private static long EmptyLog(SqliteSession session)
    {
        var version = (long)session.Scalar("pragma data_version")!;

        // Commits wait for as long as this waits for readers.
        var timeout = session.Scalar("pragma busy_timeout");
        session.Once("pragma busy_timeout = 500");
        try
        {
            if ((long)session.Scalar("pragma wal_checkpoint(truncate)")! == 0) return version;
            throw new IOException("A reader, such as a backup, still uses the log of the SQLite file, so it cannot be emptied.");
        }
        finally
        {
            session.Once($"pragma busy_timeout = {timeout}");
        }
    }

    /// <summary>Returns the range between the cell pointers and the cells of a B-tree page, or an empty one for another page.</summary>
    private static Range GapOf(ReadOnlySpan<byte> page)
    {
        var headerLength = page[0] switch
        {
            2 or 5 => 12,
            10 or 13 => 8,
            _ => 0,
        };
        if (headerLength == 0) return default;

        var start = headerLength + (2 * BinaryPrimitives.ReadUInt16BigEndian(page[3..]));
        int end = BinaryPrimitives.ReadUInt16BigEndian(page[5..]);
        if (end == 0) end = 65536;
        return start <= end && end <= page.Length ? start..end : default;
    }

    /// <summary>Returns the offsets of the pages whose gap is not empty. The first page has only the schema.</summary>
    private List<long> Find(int pageSize, long pages, CancellationToken cancellationToken)
    {
        List<long> found = [];
        var page = new byte[pageSize];
        for (long offset = pageSize; offset < pages * pageSize; offset += pageSize)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (offset == LockedOffset) continue;
            Read(page, offset);
            if (page.AsSpan(GapOf(page)).ContainsAnyExcept((byte)0)) found.Add(offset);
        }

        return found;
    }

    private int Clear(SqliteSession session, long[] offsets, int pageSize)
    {
        var version = EmptyLog(session);
        var page = new byte[pageSize];

        // A page in the writer's cache would bring its gap back.
        session.Once("pragma shrink_memory");
        return session.Transaction(() =>
        {
            if ((long)session.Scalar("pragma data_version")! != version) throw new IOException("Another program writes the SQLite file.");
            foreach (var offset in offsets)
            {
                Read(page, offset);
                var gap = GapOf(page);
                page.AsSpan(gap).Clear();
                RandomAccess.Write(Handle, page.AsSpan(gap), offset + gap.Start.Value);
            }

            return offsets.Length;
        });
    }

    private void Read(byte[] page, long offset)
    {
        if (RandomAccess.Read(Handle, page, offset) != page.Length) throw new IOException("The SQLite file has become shorter.");
    }
}
