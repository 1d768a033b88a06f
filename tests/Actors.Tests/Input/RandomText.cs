namespace Actors.Tests.Input;

/// <summary>Texts for parsers, the same ones in every run.</summary>
internal static class RandomText
{
    /// <summary>Returns texts of up to 8 pieces.</summary>
    internal static IEnumerable<string> From(string[] pieces, int seed, int count)
    {
        var random = new Random(seed);
        for (var i = 0; i < count; i++) yield return string.Concat(random.GetItems(pieces, random.Next(9)));
    }
}
