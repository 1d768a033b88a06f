using Actors.Records;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>Turns a query into ranges of each index that fits.</summary>
internal sealed class QueryPlanner
{
    private const int RangesMax = 200;

    private readonly IndexedType _type;

    // By the names of their members, in the order of the filter.
    private readonly OrderedDictionary<string, (StateMember Member, ValueSet Values)> _conditions = [];

    // The members whose values are listed. An index that fits begins with them.
    private readonly List<StateMember> _listed = [];

    // The member after those, which has the range or the order.
    private StateMember? _next;
    private StateMember? _sorted;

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
        foreach (var condition in conditions) planner.AddCondition(condition);
        planner.ArrangeMembers(order);

        var fitting = type.Indexes.Where(planner.Fits).OrderBy(index => index.Members.Length).ToList();
        if (fitting.Count == 0) throw planner.Missing();
        planner.CheckRangeCount();
        return fitting.ConvertAll(index => new QueryPlan(index, new EntryQuery(type.Kind, index.Id, [.. planner.RangesOn(index)])
        {
            KeyPrefix = request.Prefix,
            IsDescending = order?.IsDescending is true,
        }));
    }

    private void AddCondition(Condition condition)
    {
        var member = Find(condition.Member);
        _conditions[member.Name] = (member, ValuesOf(member).Intersect(ValueSet.Of(member, condition)));
    }

    private void ArrangeMembers(SortOrder? order)
    {
        foreach (var (member, values) in _conditions.Values)
        {
            if (values.IsList) _listed.Add(member);
            else SetNext(member);
        }

        if (order is null) return;
        _sorted = Find(order.Member);
        if (!ValuesOf(_sorted).IsList) SetNext(_sorted);
    }

    private void SetNext(StateMember member)
    {
        if (_next is { } other && other.Name != member.Name)
        {
            throw QueryRefusedException.Invalid(
                $"The query has a range, a '!=' or an order of both '{other.Name}' and '{member.Name}'. "
                + "Use the same member for these, and list the values of the other with 'in'.");
        }

        _next = member;
    }

    private bool Fits(IndexDefinition index)
    {
        if (index.Members.Length < _listed.Count) return false;
        if (index.Members.Take(_listed.Count).Any(member => !ValuesOf(member).IsList)) return false;
        return _next is null || index.Members.ElementAtOrDefault(_listed.Count)?.Name == _next.Name;
    }

    // An empty list counts as one value, because the combinations of the members before it are still formed.
    private void CheckRangeCount()
    {
        var count = _conditions.Values.Aggregate(1L, (product, condition) => product * Math.Max(1, condition.Values.Ranges.Count));
        if (count <= RangesMax) return;
        throw QueryRefusedException.Invalid(
            $"The query reads {count} ranges of its index, one for each combination of values. Use at most {RangesMax}: "
            + "shorten the lists, or send several queries.");
    }

    private IEnumerable<EntryRange> RangesOn(IndexDefinition index)
    {
        // The values of the members before the sorted one must not decide the order. If they differ, the ranges are merged.
        var listed = index.Members.Take(_listed.Count).ToList();
        var leading = _sorted is null ? 0 : listed.TakeWhile(member => member.Name != _sorted.Name).Count();
        var groups = Combine(EntryTags.Values(index.Id), listed[..leading]);
        var last = _next is null ? ValueSet.All : ValuesOf(_next);
        return from beginning in groups
               from start in Combine(beginning, listed[leading..])
               from range in last.Ranges
               select new EntryRange(start + range.From, start + range.To, Skipped: groups.Count > 1 ? beginning.Length : 0);
    }

    /// <summary>Appends each combination of the members' values, in ascending order.</summary>
    private List<string> Combine(string start, List<StateMember> members)
    {
        List<string> combined = [start];
        foreach (var member in members)
        {
            combined = [.. from before in combined from value in ValuesOf(member).Ranges select before + value.From];
        }

        return combined;
    }

    private ValueSet ValuesOf(StateMember member) => _conditions.TryGetValue(member.Name, out var found) ? found.Values : ValueSet.All;

    private StateMember Find(string path)
        => StateMember.TryFind(_type.State, path, out var member, out var fault)
            ? member
            : throw QueryRefusedException.Invalid($"{fault}.");

    private QueryRefusedException Missing()
    {
        var members = _listed.Append(_next).OfType<StateMember>().ToList();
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

/// <summary>The index of a query, and the ranges of its entries that match.</summary>
internal sealed record QueryPlan(IndexDefinition Index, EntryQuery Entries);
