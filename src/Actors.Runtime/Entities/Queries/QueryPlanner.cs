using Actors.Records;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>Turns a query into one range of each index that fits.</summary>
internal sealed class QueryPlanner
{
    private readonly IndexedType _type;
    private readonly List<(StateMember Member, string Value)> _equal = [];

    // The member of the range or the order, and the encoded bounds of its values.
    private StateMember? _next;
    private string _from = "";
    private string _to = EntryTags.Top;

    private QueryPlanner(IndexedType type) => _type = type;

    /// <summary>Returns at least one plan, the best first.</summary>
    /// <exception cref="QueryRefusedException">The query is invalid, or no index fits.</exception>
    internal static IReadOnlyList<QueryPlan> Plan(IndexedType type, QueryEntities request)
    {
        var conditions = QueryText.ReadConditions(request.Where);
        var order = QueryText.ReadOrder(request.OrderBy);
        if (conditions.Count == 0 && order is null)
        {
            throw QueryRefusedException.Invalid("The query has no condition and no order. Add one, or list the entities instead.");
        }

        var planner = new QueryPlanner(type);
        foreach (var condition in conditions.Where(condition => condition.Operator == "=")) planner.AddEquality(condition);
        foreach (var condition in conditions.Where(condition => condition.Operator != "=")) planner.AddBound(condition);
        if (order is not null) planner.AddOrder(order);

        var fitting = type.Indexes.Where(planner.Fits).OrderBy(index => index.Members.Length).ToList();
        if (fitting.Count == 0) throw planner.Missing();
        return fitting.ConvertAll(index => planner.PlanOn(index, request.Prefix, order));
    }

    private QueryPlan PlanOn(IndexDefinition index, string prefix, SortOrder? order)
    {
        var values = index.Members.Take(_equal.Count).Select(EqualValueOf);
        var start = EntryTags.Values(index.Id) + string.Concat(values);
        return new QueryPlan(index, new EntryQuery(_type.Kind, index.Id, start + _from, start + _to)
        {
            KeyPrefix = prefix,
            IsDescending = order?.IsDescending is true,
        });
    }

    private static object? ValueOf(StateMember member, Condition condition)
    {
        if (condition.Value is not { } text) return null;
        return member.Codec.Parse(text) ?? throw QueryRefusedException.Invalid(
            $"'{member.Name}' cannot be compared with '{QueryText.Shorten(text)}'. Use {member.Codec.Allowed}.");
    }

    private void AddEquality(Condition condition)
    {
        var member = FindUnused(condition.Member);
        _equal.Add((member, member.Codec.Encode(ValueOf(member, condition))));
    }

    private void AddBound(Condition condition)
    {
        var member = FindUnused(condition.Member);
        SetNext(member);
        var value = ValueOf(member, condition)
            ?? throw QueryRefusedException.Invalid($"'{member.Name} {condition.Operator} null' is never true. Compare with null by '='.");
        if (!ValueCodec.IsOrdered(value))
        {
            throw QueryRefusedException.Invalid(
                $"A bound of '{member.Name}' is too long. Use at most {ValueCodec.TextBytesMax} bytes of UTF-8, or compare by '='.");
        }

        var before = member.Codec.Encode(value);
        var after = before + EntryTags.Top;

        // Null is neither less nor greater than a value.
        var (from, to) = condition.Operator switch
        {
            ">" => (after, EntryTags.Top),
            ">=" => (before, EntryTags.Top),
            "<" => (ValueCodec.NotNull, before),
            _ => (ValueCodec.NotNull, after),
        };
        if (string.CompareOrdinal(from, _from) > 0) _from = from;
        if (string.CompareOrdinal(to, _to) < 0) _to = to;
    }

    private void AddOrder(SortOrder order)
    {
        var member = Find(order.Member);
        if (EqualValueOf(member) is null) SetNext(member);
    }

    private void SetNext(StateMember member)
    {
        if (_next is { } other && other.Name != member.Name)
        {
            throw QueryRefusedException.Invalid(
                $"The query has a range or an order of both '{other.Name}' and '{member.Name}'. "
                + "Use the same member for the range and the order.");
        }

        _next = member;
    }

    private bool Fits(IndexDefinition index)
    {
        if (index.Members.Length < _equal.Count) return false;
        if (index.Members.Take(_equal.Count).Any(member => EqualValueOf(member) is null)) return false;
        return _next is null || index.Members.ElementAtOrDefault(_equal.Count)?.Name == _next.Name;
    }

    private string? EqualValueOf(StateMember member) => _equal.Find(equal => equal.Member.Name == member.Name).Value;

    private StateMember Find(string path)
        => StateMember.TryFind(_type.State, path, out var member, out var fault)
            ? member
            : throw QueryRefusedException.Invalid($"{fault}.");

    private StateMember FindUnused(string path)
    {
        var member = Find(path);
        return EqualValueOf(member) is null
            ? member
            : throw QueryRefusedException.Invalid($"'{member.Name}' is compared by '=' and has another condition. Remove one of them.");
    }

    private QueryRefusedException Missing()
    {
        var members = _equal.Select(equal => equal.Member).Append(_next).OfType<StateMember>().ToList();
        if (members.Count > IndexDefinition.MembersMax)
        {
            return QueryRefusedException.Invalid($"The query uses {members.Count} members. Use at most {IndexDefinition.MembersMax}.");
        }

        var declaration = $"[Indexed({string.Join(", ", members.Select(member => member.Declaration))})]";
        var detail = $"The entity type '{_type.Name}' has no index for this query. "
            + $"Add {declaration} to the class {TypeNames.Of(_type.Class)}.";
        return new QueryRefusedException(new Refusal(ActorsErrorCode.IndexMissing, detail).With("declaration", declaration));
    }
}

/// <summary>The index of a query, and the range of its entries that match.</summary>
internal sealed record QueryPlan(IndexDefinition Index, EntryQuery Entries);
