using Actors.Leases;

namespace Actors.Locks;

/// <summary>
/// The queue of claims, with its head in memory, so that a release and the next grant are one write. The head can lack the changes of
/// another activation. Order depends on it; exclusion does not, and no claim is lost by it.
/// </summary>
internal sealed class ClaimQueue(ClaimRows rows, bool mayHaveRows)
{
    private const int PageSize = 64;
    private const int HeadMin = 16;
    private const int HeadMax = 2 * PageSize;

    private Task _reading = Task.CompletedTask;

    // The changes since a listing began, which it may or may not show.
    private List<Action>? _changes;

    internal ClaimHead Head { get; private set; } = mayHaveRows ? ClaimHead.Unread : ClaimHead.Empty;

    /// <summary>The number of rows. Beyond the head it can be off by the changes during the last count.</summary>
    internal int Count { get => Head.IsComplete ? Head.Claims.Length : Math.Max(field, Head.Claims.Length); private set; }

    internal bool IsLow => !Head.IsComplete && Head.Claims.Length < HeadMin;

    internal async Task AddAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        var isNew = await rows.InsertAsync(claim, cancellationToken);
        Count += isNew ? 1 : 0;
        Change(() => Insert(claim));
    }

    internal async Task RemoveAsync(string place, CancellationToken cancellationToken)
    {
        var wasThere = await rows.DeleteAsync(place, cancellationToken);
        Count -= wasThere ? 1 : 0;
        Change(() => Head = Head with { Claims = Head.Claims.RemoveAll(claim => ClaimRows.PlaceOf(claim) == place) });
    }

    /// <summary>Reads the head, or joins the reading that is under way.</summary>
    internal Task FillAsync() => _reading.IsCompleted ? _reading = ReadAsync() : _reading;

    /// <summary>Whether a listing that begins after this call finds no row.</summary>
    internal async Task<bool> IsEmptyAsync()
    {
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await FillAsync();
        return Head is { IsComplete: true, Claims.IsEmpty: true };
    }

    private async Task ReadAsync()
    {
        var changes = _changes = [];
        try
        {
            Head = await rows.ListAsync(PageSize, CancellationToken.None);
            foreach (var change in changes) change();
        }
        finally
        {
            _changes = null;
        }

        if (!Head.IsComplete) Count = await rows.CountAsync(CancellationToken.None);
    }

    private void Change(Action change)
    {
        change();
        _changes?.Add(change);
    }

    private void Insert(LockClaim claim)
    {
        var place = ClaimRows.PlaceOf(claim);
        var claims = Head.Claims;
        var index = claims.Length;
        while (index > 0 && string.CompareOrdinal(ClaimRows.PlaceOf(claims[index - 1]), place) >= 0) index--;
        if (index < claims.Length && ClaimRows.PlaceOf(claims[index]) == place) return;

        // Rows that are not in memory may come before it.
        if (index == claims.Length && !Head.IsComplete) return;
        claims = claims.Insert(index, claim);
        Head = claims.Length > HeadMax ? new ClaimHead(claims[..HeadMax], IsComplete: false) : Head with { Claims = claims };
    }
}

/// <summary>The first claims of a queue, and the number of all.</summary>
internal sealed record ClaimList(IReadOnlyList<LockClaim> First, int Count)
{
    internal static ClaimList Empty { get; } = new([], 0);
}
