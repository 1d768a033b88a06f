using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Locks;

/// <summary>
/// The claims that wait for one lock, as records without a grain or a due time. The key has the claim's place and id, so an insert can be
/// repeated, and a listing has the order of the queue. The methods throw <see cref="RecordFaultException"/> if the store fails.
/// </summary>
internal sealed class ClaimRows(string name, StoreRecords records, StoreListings listings)
{
    internal const string Kind = "lock-claim";

    private const int IdLengthMax = 64;

    // An insert conflicts if a deletion has just raised the floor of its slot.
    private const int AttemptsMax = 10;

    internal string Name => name;

    // A name can fill a key by itself. The braces keep a queue in one slot.
    private string Prefix => field ??= $"{{{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 16)}}}.";

    private RecordQuery Query => new() { Kind = Kind, KeyPrefix = Prefix };

    /// <summary>The part of a key that orders the queue.</summary>
    internal static string PlaceOf(DateTimeOffset since, string id)
        => string.Create(CultureInfo.InvariantCulture, $"{since.UtcTicks:D19}.{id}");

    internal static string PlaceOf(LockClaim claim) => PlaceOf(claim.Since, claim.Id);

    /// <summary>Returns why a claim cannot be stored, or null.</summary>
    internal Refusal? Validate(LockClaim claim)
    {
        if (claim.Lock != name) return Invalid($"The claim is for the lock '{claim.Lock}'. Send it to that lock, not to '{name}'.");
        if (claim.Permits < 1) return Invalid($"The claim has {claim.Permits} permits. Use at least 1, or none for an exclusive lock.");
        var isValid = claim.Id.Length is > 0 and <= IdLengthMax && claim.Id.All(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_');
        return isValid ? null : Invalid($"The id of the claim is invalid. Use 1 to {IdLengthMax} letters, digits, '-' and '_'.");
    }

    internal async Task<bool> ExistsAsync(LockClaim claim, CancellationToken cancellationToken)
        => (await ReadAsync(KeyOf(PlaceOf(claim)), cancellationToken)).Record is not null;

    /// <summary>Returns false if the row was there already.</summary>
    internal Task<bool> InsertAsync(LockClaim claim, CancellationToken cancellationToken)
        => ChangeAsync(KeyOf(PlaceOf(claim)), WriteAction.Insert, StateJson.Write(claim), cancellationToken);

    /// <summary>Returns false if there was no row.</summary>
    internal Task<bool> DeleteAsync(string place, CancellationToken cancellationToken)
        => ChangeAsync(KeyOf(place), WriteAction.Delete, state: "", cancellationToken);

    internal async Task<ClaimHead> ListAsync(int limit, CancellationToken cancellationToken)
    {
        var page = await listings.AskAsync(store => store.PageAsync(Query with { Limit = limit }, cancellationToken));
        return new ClaimHead([.. page.Records.Select(row => StateJson.Read<LockClaim>(row.State))], IsComplete: !page.HasMore);
    }

    internal async Task<int> CountAsync(CancellationToken cancellationToken)
        => (int)await listings.AskAsync(store => store.CountAsync(Query, cancellationToken));

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);

    private RecordKey KeyOf(string place) => RecordKey.Create(Kind, Prefix + place);

    private Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
        => records.AskAsync(store => store.ReadAsync(key, cancellationToken));

    private async Task<bool> ChangeAsync(RecordKey key, WriteAction action, string state, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var (row, floor, _) = await ReadAsync(key, cancellationToken);
            var isDone = action == WriteAction.Insert ? row is not null : row is null;
            if (isDone) return false;
            var write = new RecordWrite
            {
                Key = key,
                Action = action,
                ExpectedVersion = row?.Version ?? floor,
                Epoch = records.EpochOf(key),
                State = state,
            };
            if (await CommitAsync(write) == WriteResult.Committed) return true;
        }

        throw RecordFaults.Fenced(key, "other writes came first");
    }

    private async Task<WriteResult> CommitAsync(RecordWrite write)
    {
        try
        {
            return await records.CommitAsync(write);
        }
        catch (StoreOverloadedException exception)
        {
            throw RecordFaults.Overloaded(write.Key, exception.Message, exception);
        }
        catch (Exception exception)
        {
            throw RecordFaults.Unknown(write.Key, exception);
        }
    }
}
