using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Actors.EntityFrameworkCore;

/// <summary>The right to have one connection of the <see cref="ConnectionBudget"/> open, for one query.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, so it needs no disposal.")]
internal sealed class ConnectionLease(Borrower borrower)
{
    private readonly CancellationTokenSource _revocation = new();

    internal Borrower Borrower => borrower;

    /// <summary>An open connection from an earlier query, or null. The holder stores the one that it opens.</summary>
    internal DbConnection? Connection { get; set; }

    /// <summary>Is cancelled if the query is slow, and other databases need the connection.</summary>
    internal CancellationToken Revoked => _revocation.Token;

    internal TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal long GrantedAt { get; set; }

    /// <summary>Whether its query has returned a result.</summary>
    internal bool IsAnswered { get; set; }

    /// <summary>Whether it is the first connection of a database that answers. All others are extras.</summary>
    internal bool IsFirst { get; set; }

    /// <summary>The idle connection of another database whose place it takes, or null.</summary>
    internal DbConnection? Evicted { get; set; }

    /// <summary>The callbacks run on another thread, because a driver's can block.</summary>
    internal void Revoke() => _ = _revocation.CancelAsync();
}

/// <summary>What the <see cref="ConnectionBudget"/> knows about one database. Only the budget changes it.</summary>
internal sealed class Borrower
{
    internal bool HasFirst { get; set; }

    /// <summary>Whether its latest query was slow.</summary>
    internal bool IsSlow { get; set; }

    internal bool MayHaveFirst => !HasFirst && !IsSlow;
}
