using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Actors.Contracts;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Compares requests with the same id.</summary>
internal static class RequestIdentity
{
    /// <summary>The body hash of a receipt that blocks its request id for every body.</summary>
    public static Guid AnyBody => Guid.Empty;

    /// <summary>The body hash of a receipt whose reply was purged. It also blocks its request id for every body.</summary>
    public static Guid PurgedBody { get; } = new("00000000-0000-0000-0000-000000000001");

    /// <summary>
    /// Returns the hash of a request, which distinguishes a retry from another request with the same id. It depends on the values that
    /// were sent, not on how they were written, nor on how this version would write them.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="body">The body as JSON text; null if it must not be compared.</param>
    /// <param name="omitsNulls">Whether a member that is null equals a missing one.</param>
    public static Guid HashOf(string command, string? body, bool omitsNulls = false)
    {
        using var sha = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        sha.AppendData(Encoding.UTF8.GetBytes($"{command}\0"));
        if (body is not null) sha.AppendData(CanonicalJson.Write(RequestJson.WithoutList(body), omitsNulls));
        return new Guid(sha.GetHashAndReset().AsSpan(0, 16), bigEndian: true);
    }
}

/// <summary>Makes a command idempotent: its request id, the hash of its body, and how to store and read its reply.</summary>
internal sealed record RequestIdentity<TReply>(
    string Id,
    Guid BodyHash,
    TimeSpan Retention,
    Func<TReply, string> Write,
    Func<StoredReceipt, TReply> Read)
{
    /// <summary>
    /// The ids and hashes that other builds give the request. Each gets the receipt too, and the write is refused if any has one.
    /// </summary>
    internal ImmutableArray<(string Id, Guid BodyHash)> Others { get; init; } = [];

    /// <summary>Requests with the same value take turns in the cell, because they may write the same receipt. Default: the id.</summary>
    internal string MeetingId { get => field ?? Id; init; }

    /// <summary>Whether a receipt under one of the ids is not this request's, whatever its body is. Null if only the body tells.</summary>
    internal Func<StoredReceipt, bool>? IsOfOtherRequest { get; init; }

    internal IEnumerable<string> Ids => Others.Select(other => other.Id).Prepend(Id);

    /// <summary>Whether an earlier release or another build had this hash for the request. Null if none had another one.</summary>
    internal Func<Guid, bool>? HadHash { get; init; }

    /// <summary>Whether a receipt belongs to this request: it has the same body hash, or blocks the id for every body.</summary>
    internal bool Fits(StoredReceipt receipt)
    {
        if (IsOfOtherRequest?.Invoke(receipt) is true) return false;
        return receipt.BodyHash == BodyHash || receipt.BodyHash == RequestIdentity.AnyBody
            || receipt.BodyHash == RequestIdentity.PurgedBody || HadHash?.Invoke(receipt.BodyHash) is true;
    }
}

/// <summary>The request id was used before with another body. Nothing was carried out.</summary>
internal sealed class RequestIdReusedException(string requestId, StoredReceipt receipt)
    : Exception($"The request id '{requestId}' was already used with another body. Use a new id for a new request.")
{
    internal string RequestId => requestId;

    /// <summary>The receipt of the request that has used the id.</summary>
    internal StoredReceipt Receipt => receipt;
}

/// <summary>A bar that may exist does. Nothing was carried out.</summary>
internal sealed class BarExistsException() : Exception("A receipt that the request must write exists already.");
