namespace Actors.Storage;

/// <summary>
/// Orders by kind, then by key, both by UTF-8 bytes like the binary collations of the databases. UTF-16 order differs for characters
/// outside the basic plane.
/// </summary>
internal sealed class Utf8KeyOrder : IComparer<RecordKey>
{
    public static Utf8KeyOrder Instance { get; } = new();

    public int Compare(RecordKey x, RecordKey y)
    {
        var byKind = Compare(x.Kind, y.Kind);
        return byKind != 0 ? byKind : Compare(x.Key, y.Key);
    }

    internal static int Compare(string x, string y)
    {
        var common = x.AsSpan().CommonPrefixLength(y);
        if (common == x.Length || common == y.Length) return x.Length.CompareTo(y.Length);
        return RankOf(x[common]).CompareTo(RankOf(y[common]));
    }

    // UTF-8 has the order of code points, and a surrogate stands for one above all others.
    private static int RankOf(char unit) => char.IsSurrogate(unit) ? unit + 0x10000 : unit;
}
