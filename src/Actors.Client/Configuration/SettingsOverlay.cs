using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace Actors.Configuration;

/// <summary>One version of a document, laid over the earlier sources: its keys, and which of theirs it hides.</summary>
internal sealed class SettingsOverlay : ConfigurationProvider
{
    private const string FlagList = ":feature_management:feature_flags";

    private readonly string? _section;
    private readonly string[] _sortedKeys;
    private readonly Func<bool>? _haveEarlierFlagsChanged;

    // The keys below which nothing of the earlier sources remains.
    private readonly HashSet<string> _replaced;

    internal SettingsOverlay(DocumentSettings settings, string? section, EarlierProviders earlier)
    {
        (Settings, _section) = (settings, section);
        Data = new Dictionary<string, string?>(settings.Values, StringComparer.OrdinalIgnoreCase);
        _replaced = new HashSet<string>(settings.Lists.Concat(settings.Scalars), StringComparer.OrdinalIgnoreCase);
        foreach (var list in settings.Lists.Where(key => $":{key}".EndsWith(FlagList, StringComparison.OrdinalIgnoreCase)))
        {
            if (IsInReplaced(list)) continue;
            _haveEarlierFlagsChanged ??= earlier.Watch();
            PlaceFlags(list, earlier);
        }

        _sortedKeys = [.. Data.Keys.Order(StringComparer.OrdinalIgnoreCase)];
    }

    internal DocumentSettings Settings { get; }

    /// <summary>Whether it has flags, whose places depend on the earlier sources.</summary>
    internal bool HasFlags => _haveEarlierFlagsChanged is not null;

    /// <summary>Whether the flags need new places, because an earlier source has changed.</summary>
    internal bool IsOutdated => _haveEarlierFlagsChanged?.Invoke() ?? false;

    /// <summary>Whether an earlier value of the key is gone: it was in a replaced value, or the document has a section there.</summary>
    internal bool Hides(string key) => IsInReplaced(key) || IsSection(key);

    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
    {
        var isReplaced = parentPath is not null && (_replaced.Contains(parentPath) || IsInReplaced(parentPath));
        return base.GetChildKeys(isReplaced ? [] : earlierKeys, parentPath);
    }

    private bool IsInReplaced(string key)
    {
        var replaced = _replaced.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var end = key.IndexOf(':', StringComparison.Ordinal); end >= 0; end = key.IndexOf(':', end + 1))
        {
            if (replaced.Contains(key.AsSpan(0, end))) return true;
        }

        return false;
    }

    private bool IsSection(string key)
    {
        // The document's own section, and those above it, are not its to change.
        if (key.Length <= _section?.Length) return false;

        var prefix = key + ConfigurationPath.KeyDelimiter;
        var found = Array.BinarySearch(_sortedKeys, prefix, StringComparer.OrdinalIgnoreCase);
        var next = found < 0 ? ~found : found;
        return next < _sortedKeys.Length && _sortedKeys[next].StartsWith(prefix, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Microsoft's list of flags is a dictionary by id. A flag takes the earlier place of its id, or a free one.</summary>
    private void PlaceFlags(string list, EarlierProviders earlier)
    {
        var taken = earlier.GetChildKeys(list).ToList();
        var placeOfId = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var place in taken)
        {
            if (earlier.TryGet($"{list}:{place}:id", out var id) && id is not null) placeOfId[id] = place;
        }

        var prefix = list + ConfigurationPath.KeyDelimiter;
        var flags = Data.Where(pair => pair.Key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            .ToLookup(pair => pair.Key[prefix.Length..].Split(':', 2)[0], StringComparer.OrdinalIgnoreCase);
        foreach (var pair in flags.SelectMany(flag => flag)) Data.Remove(pair.Key);
        _replaced.RemoveWhere(key => $"{key}:".StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

        var free = new Queue<string>(Enumerable.Range(0, taken.Count + flags.Count)
            .Select(index => index.ToString(CultureInfo.InvariantCulture)).Except(taken));
        foreach (var flag in flags.OrderBy(flag => flag.Key, ConfigurationKeyComparer.Instance))
        {
            var source = prefix + flag.Key;
            var id = Settings.Values.GetValueOrDefault($"{source}:id") ?? "";
            var target = prefix + (placeOfId.Remove(id, out var place) ? place : free.Dequeue());
            _replaced.Add(target);
            foreach (var (key, value) in flag) Data[target + key[source.Length..]] = value;
        }
    }
}
