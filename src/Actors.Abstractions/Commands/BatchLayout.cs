namespace Actors.Commands;

/// <summary>
/// What a batch has for one entity, without the contents. A gap is an item that leaves no receipt under its <see cref="BatchItemId"/>.
/// </summary>
/// <param name="Count">The number of items.</param>
/// <param name="Gaps">The number of gaps.</param>
/// <param name="GapsHash">A hash of their positions. It is stored.</param>
[GenerateSerializer, Immutable, Alias("Actors.Commands.BatchLayout")]
internal sealed record BatchLayout([property: Id(0)] int Count, [property: Id(1)] int Gaps = 0, [property: Id(2)] int GapsHash = 0)
{
    private const int FnvPrime = 16_777_619;

    internal BatchLayout WithGap(int position) => this with { Gaps = Gaps + 1, GapsHash = unchecked((GapsHash ^ position) * FnvPrime) };

    /// <summary>Another number of gaps is allowed: a caller can correct an invalid item in its place, or give it its own key.</summary>
    internal bool CanRepeat(BatchLayout first) => Count == first.Count && (Gaps != first.Gaps || GapsHash == first.GapsHash);
}
