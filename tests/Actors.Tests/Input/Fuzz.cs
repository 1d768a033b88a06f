namespace Actors.Tests.Input;

/// <summary>Makes damaged input from good input. The same seed gives the same input.</summary>
internal sealed class Fuzz(int seed)
{
    private readonly Random _random = new(seed);

    internal int Below(int limit) => _random.Next(limit);

    internal T One<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];

    /// <summary>Inserts pieces, removes or repeats parts, or cuts the end off.</summary>
    internal string Damage(string text, IReadOnlyList<string> pieces)
    {
        for (var changes = _random.Next(1, 4); changes > 0; changes--)
        {
            var start = _random.Next(text.Length + 1);
            var end = Math.Min(text.Length, start + _random.Next(4));
            text = _random.Next(8) switch
            {
                0 => text[..start],
                1 => text[..end] + text[start..],
                2 => text[..start] + text[end..],
                3 or 4 => text[..start] + One(pieces) + text[end..],
                _ => text.Insert(start, One(pieces)),
            };
        }

        return text;
    }

    /// <summary>Checks inputs on another thread, so that a hang fails the test. A failure names its input.</summary>
    internal static Task CheckAsync(int count, Func<string> create, Action<string> check) => Task.Run(() =>
    {
        for (var i = 0; i < count; i++)
        {
            var input = create();
            if (Record.Exception(() => check(input)) is { } fault) Assert.Fail($"Input {i}: {input}\n{fault}");
        }
    }).WaitAsync(TimeSpan.FromMinutes(2));
}
