using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>The values of one member that conditions allow.</summary>
/// <param name="Ranges">Ranges of encoded values. They ascend, do not overlap, and none is empty.</param>
/// <param name="IsList">Whether each range is one value, its lower bound. Then the next member of an index can have conditions too.</param>
internal sealed record ValueSet(IReadOnlyList<EntryRange> Ranges, bool IsList)
{
    internal static readonly ValueSet All = new([new EntryRange("", EntryTags.Top)], IsList: false);

    /// <exception cref="QueryRefusedException">A value does not fit the member.</exception>
    internal static ValueSet Of(StateMember member, Condition condition)
    {
        var values = condition.Values.Select(text => Parse(member, text));
        return condition.Operator switch
        {
            "=" => List(member.Codec, values),
            "!=" => Without(member.Codec, values),
            _ => Bounded(member, condition.Operator, values.Single()),
        };
    }

    /// <summary>Every bound lies between two values, so a range of one value stays whole or is dropped.</summary>
    internal ValueSet Intersect(ValueSet other)
    {
        var common =
            from mine in Ranges
            from theirs in other.Ranges
            where IsBelow(mine.From, theirs.To) && IsBelow(theirs.From, mine.To)
            select new EntryRange(
                IsBelow(mine.From, theirs.From) ? theirs.From : mine.From,
                IsBelow(mine.To, theirs.To) ? mine.To : theirs.To);
        return new ValueSet([.. common], IsList || other.IsList);
    }

    private static bool IsBelow(string x, string y) => string.CompareOrdinal(x, y) < 0;

    private static object? Parse(StateMember member, string? text)
    {
        if (text is null) return null;
        return member.Codec.Parse(text) ?? throw QueryRefusedException.Invalid(
            $"'{member.Name}' cannot be compared with '{QueryText.Shorten(text)}'. Use {member.Codec.Allowed}.");
    }

    private static ValueSet List(ValueCodec codec, IEnumerable<object?> values)
    {
        var encoded = values.Select(codec.Encode).Distinct().Order(StringComparer.Ordinal);
        return new ValueSet([.. encoded.Select(value => new EntryRange(value, value + EntryTags.Top))], IsList: true);
    }

    private static ValueSet Without(ValueCodec codec, IEnumerable<object?> values)
    {
        var gaps = new List<EntryRange>();
        var start = codec.Encode(null);
        foreach (var excluded in List(codec, values).Ranges)
        {
            if (IsBelow(start, excluded.From)) gaps.Add(new EntryRange(start, excluded.From));
            start = excluded.To;
        }

        var others = new ValueSet([.. gaps, new EntryRange(start, EntryTags.Top)], IsList: false);
        return codec.AllValues is { } all ? others.Intersect(List(codec, all)) : others;
    }

    private static ValueSet Bounded(StateMember member, string comparison, object? value)
    {
        if (value is null)
        {
            throw QueryRefusedException.Invalid($"'{member.Name} {comparison} null' is never true. Compare with null by '=' or '!='.");
        }

        if (!ValueCodec.IsOrdered(value))
        {
            throw QueryRefusedException.Invalid(
                $"A bound of '{member.Name}' is too long. Use at most {ValueCodec.TextBytesMax} bytes of UTF-8, or compare by '='.");
        }

        var before = member.Codec.Encode(value);
        var after = before + EntryTags.Top;

        // Null is neither less nor greater than a value.
        var range = comparison switch
        {
            ">" => new EntryRange(after, EntryTags.Top),
            ">=" => new EntryRange(before, EntryTags.Top),
            "<" => new EntryRange(ValueCodec.NotNull, before),
            _ => new EntryRange(ValueCodec.NotNull, after),
        };
        return new ValueSet([range], IsList: false);
    }
}
