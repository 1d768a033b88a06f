namespace Actors.Tests.Model;

/// <summary>The reference model of one account: how often each token may be in it.</summary>
internal sealed class ModelAccount(string id)
{
    private readonly Dictionary<string, Effect> _effects = [];

    internal string Id => id;

    internal string? City { get; set; }

    /// <summary>The personal data that it has had since its last purge.</summary>
    internal List<string> Holders { get; } = [];

    internal int Purges { get; private set; }

    /// <summary>Notes that an effect was asked for. Until more is known, it must not have happened.</summary>
    internal Effect Ask(string token, string claim)
    {
        _effects.TryAdd(token, new Effect(claim));
        return _effects[token];
    }

    internal void Purge()
    {
        Purges++;
        City = null;
        Holders.Clear();
        foreach (var effect in _effects.Values) effect.Purge();
    }

    internal IEnumerable<Violation> Compare(IReadOnlyList<string> tokens)
    {
        foreach (var (token, effect) in _effects)
        {
            var count = tokens.Count(found => found == token);
            if (count >= effect.Least && count <= effect.Most) continue;
            yield return new Violation(effect.Claim, $"'{token}' is {count} times in {id}, not {effect.Least} to {effect.Most} times.");
        }
    }
}

/// <summary>What is known about one effect.</summary>
internal sealed class Effect(string claim)
{
    private bool _isAcknowledged;
    private bool _isPurged;

    internal string Claim => claim;

    internal int Least { get; private set; }

    internal int Most { get; private set; }

    /// <summary>The caller was told that it has happened.</summary>
    internal void Acknowledge()
    {
        if (_isPurged) return;
        _isAcknowledged = true;
        Expect(1, 1);
    }

    /// <summary>It has ended with this number of effects, and no further one can come.</summary>
    internal void End(int count)
    {
        Acknowledge();
        Expect(count, count);
    }

    internal void Doubt() => Expect(Least, 1);

    internal void Expect(int least, int most)
    {
        if (!_isPurged) (Least, Most) = (least, most);
    }

    /// <summary>
    /// What has happened is gone, and must not come back. What was still under way may have come before or after the purge.
    /// </summary>
    internal void Purge()
    {
        Expect(0, _isAcknowledged ? 0 : 1);
        _isPurged = true;
    }
}

/// <summary>A promise that the product has broken.</summary>
/// <param name="Claim">The promise. A history is shrunk as long as it breaks the same one.</param>
/// <param name="Detail">What was seen.</param>
internal sealed record Violation(string Claim, string Detail);
