using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Storage;

/// <summary>
/// Says whose a receipt is, because its id is only a hash. The replies of entities and sagas are stored with one more member, which earlier
/// builds ignore: <c>{"of":"{mark of the record}{mark of the saga that asked, if one did}:{version of the commit}",</c>.
/// </summary>
internal static class ReceiptMarks
{
    /// <summary>The characters of a mark.</summary>
    internal const int Length = 16;

    internal const string Start = "{\"of\":\"";

    // A step's request id begins with "saga", its definition, its id, and a number that tells it from other sagas with that id.
    private const int PartsOfSaga = 4;

    internal static string Of(RecordKey key) => Hash($"record\0{key.Kind}/{key.Key}");

    /// <summary>The mark of the saga that has sent a request; null if the id is not that of a step.</summary>
    internal static string? OfSaga(string requestId)
    {
        if (!requestId.StartsWith(StoredKind.Sender.RequestPrefix!, StringComparison.Ordinal)) return null;
        var end = -1;
        for (var part = 0; part < PartsOfSaga; part++)
        {
            end = requestId.IndexOf('/', end + 1);
            if (end < 0) return null;
        }

        return Hash(requestId[..end]);
    }

    internal static string OfTag(string tag) => Hash($"tag\0{tag}");

    /// <summary>The reply of a trace: a receipt that leads from the tag of a deleted saga to the mark of its steps.</summary>
    internal static string Trace(string tagMark, string sagaMark) => $"{Start}{tagMark}{sagaMark}:0\"}}";

    internal static RecordWrite Add(RecordWrite write)
    {
        if (write.Receipts.IsEmpty || !StoredKind.Of(write.Key.Kind).MarksReceipts) return write;
        var own = Of(write.Key);
        var marked = ImmutableArray.CreateBuilder<NewReceipt>(write.Receipts.Length);
        foreach (var receipt in write.Receipts) marked.Add(Mark(receipt));
        return write with { Receipts = marked.MoveToImmutable() };

        NewReceipt Mark(NewReceipt receipt)
        {
            if (receipt.Reply is not ['{', var next, ..] || Read(receipt.Reply) is not null) return receipt;
            var (saga, comma) = (OfSaga(receipt.RequestId), next == '}' ? "" : ",");
            return receipt with { Reply = $"{Start}{own}{saga}:{write.NewVersion}\"{comma}{receipt.Reply.AsSpan(1)}" };
        }
    }

    internal static StoredReceipt Remove(RecordKey key, StoredReceipt receipt)
    {
        if (!StoredKind.Of(key.Kind).MarksReceipts || Read(receipt.Reply) is not { } member) return receipt;
        var rest = receipt.Reply.AsSpan(Start.Length + member.Length + 1);
        return receipt with { Reply = $"{{{rest.TrimStart(',')}" };
    }

    /// <summary>The version of the commit that has written a marked reply.</summary>
    internal static long VersionOf(string reply) => long.Parse(Read(reply)!.Split(':')[1], CultureInfo.InvariantCulture);

    /// <summary>The marks of a reply for the column of the hash, which an encrypted receipt does not use.</summary>
    internal static Guid ToId(string reply)
        => Read(reply) is { } member && Guid.TryParseExact(member.Split(':')[0].PadRight(2 * Length, '0'), "N", out var id)
            ? id
            : Guid.AllBitsSet;

    private static string? Read(string reply)
        => reply.StartsWith(Start, StringComparison.Ordinal) && reply.IndexOf('"', Start.Length) is > 0 and var end
            ? reply[Start.Length..end]
            : null;

    private static string Hash(string text)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), hash);
        return Convert.ToHexStringLower(hash[..(Length / 2)]);
    }
}
