using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;

namespace Actors.Entities.Queries;

/// <summary>Writes lambdas as the text of <see cref="QueryEntities"/>. Every value becomes a JSON string, so it stays a value.</summary>
internal sealed class QueryExpressions
{
    private static readonly Dictionary<ExpressionType, (string Text, string Mirrored)> Bounds = new()
    {
        [ExpressionType.LessThan] = ("<", ">"),
        [ExpressionType.LessThanOrEqual] = ("<=", ">="),
        [ExpressionType.GreaterThan] = (">", "<"),
        [ExpressionType.GreaterThanOrEqual] = (">=", "<="),
    };

    private readonly ParameterExpression _state;

    private QueryExpressions(LambdaExpression lambda) => _state = lambda.Parameters[0];

    internal static string WriteCondition(LambdaExpression condition) => new QueryExpressions(condition).Write(condition.Body);

    internal static string WriteMember(LambdaExpression member) => new QueryExpressions(member).FindMember(member.Body)?.Path
        ?? throw new ArgumentException(
            $"'{member.Body}' is not a member of the state. Select one, such as order => order.PlacedAt.", nameof(member));

    internal static object? Evaluate(Expression value)
    {
        // The interpreter is faster for one call, but cannot hold the spans that C# 14 makes of arrays.
        var hasSpan = NodeFinder.Finds(value, node => node.Type.IsByRefLike);
        return Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: !hasSpan)();
    }

    private static ArgumentException Unsupported(Expression part) => new(
        $"'{part}' cannot be a condition of a query. Compare members of the state with values by ==, !=, <, <=, > or >=, or by "
        + "values.Contains(member), and join the conditions with &&. || can only join values that one member may equal, and ! cannot "
        + "negate a range. For a range of text, compare string.CompareOrdinal(member, value) with 0.");

    private static ValueTest Test(Member member, IEnumerable<object?> values)
        => new(member.Path, Distinct(member.Path, values.Select(value => WriteValue(value, member.Type))));

    private static List<string> Distinct(string path, IEnumerable<string> values)
    {
        var distinct = values.Distinct().Take(QueryLimits.ValuesMax + 1).ToList();
        return distinct.Count <= QueryLimits.ValuesMax ? distinct : throw new ArgumentException(QueryLimits.TooManyValues(path));
    }

    // Without recursion, because a program can build a chain of any length.
    private static IEnumerable<Expression> Alternatives(Expression condition)
    {
        var open = new Stack<Expression>([condition]);
        while (open.TryPop(out var next))
        {
            if (next is BinaryExpression { NodeType: ExpressionType.OrElse } either)
            {
                open.Push(either.Right);
                open.Push(either.Left);
            }
            else
            {
                yield return next;
            }
        }
    }

    private static string WriteValue(object? value, Type member)
    {
        // The compiler compares enums as numbers.
        if (value is not null && member.IsEnum) return WriteEnum(Enum.ToObject(member, value), member);
        return JsonSerializer.Serialize(value switch
        {
            DateTime { Kind: DateTimeKind.Local } local => local.ToUniversalTime().ToString("O", CultureInfo.InvariantCulture),
            DateTimeOffset or DateTime or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
            null => null,
            _ => Convert.ToString(value, CultureInfo.InvariantCulture),
        });
    }

    private static string WriteEnum(object value, Type member)
    {
        try
        {
            return JsonSerializer.Serialize(value, member, ActorsJson.Stored);
        }
        catch (JsonException exception)
        {
            throw new ArgumentException($"{value} is no value of {member.Name}. Compare with one of its named values.", exception);
        }
    }

    /// <summary>Whether a conversion keeps the value, as those do that the compiler adds to compare.</summary>
    private static bool KeepsValue(UnaryExpression conversion)
    {
        var (from, to) = (Plain(conversion.Operand.Type), Plain(conversion.Type));
        if (from == to || to == typeof(object)) return true;
        if (from == typeof(DateTime)) return to == typeof(DateTimeOffset);
        var (fromCode, toCode) = (Type.GetTypeCode(from), Type.GetTypeCode(to));
        return fromCode >= TypeCode.SByte && fromCode <= toCode && toCode <= TypeCode.Decimal;
    }

    private static Type Plain(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    private string Write(Expression condition) => condition switch
    {
        BinaryExpression { NodeType: ExpressionType.AndAlso } both => $"{Write(both.Left)} and {Write(both.Right)}",
        BinaryExpression bound when Bounds.ContainsKey(bound.NodeType) => WriteBound(bound),
        _ => FindTest(condition)?.Write() ?? throw Unsupported(condition),
    };

    private string WriteBound(BinaryExpression bound)
    {
        var (member, value, isMirrored) = FindComparison(bound) ?? throw Unsupported(bound);
        var (text, mirrored) = Bounds[bound.NodeType];
        return $"{member.Path} {(isMirrored ? mirrored : text)} {WriteValue(value, member.Type)}";
    }

    /// <summary>Returns null if the condition does not ask whether one member has one of some values.</summary>
    private ValueTest? FindTest(Expression condition) => condition switch
    {
        UnaryExpression { NodeType: ExpressionType.Not } not when FindMember(not.Operand) is { } flag => new(flag.Path, ["false"]),
        UnaryExpression { NodeType: ExpressionType.Not } not => FindTest(not.Operand)?.Negate(),
        BinaryExpression { NodeType: ExpressionType.Equal } equal => FindEquality(equal),
        BinaryExpression { NodeType: ExpressionType.NotEqual } unequal => FindEquality(unequal)?.Negate(),
        BinaryExpression { NodeType: ExpressionType.OrElse } => FindUnion(condition),
        MethodCallExpression call => FindCall(call),
        _ when FindMember(condition) is { } flag => new(flag.Path, ["true"]),
        MemberExpression { Member.Name: nameof(Nullable<>.HasValue), Expression: { } owner } when FindMember(owner) is { } member
            => Test(member, [null]).Negate(),
        TypeBinaryExpression { NodeType: ExpressionType.TypeIs } type
            when FindMember(type.Expression) is { } member && type.TypeOperand.IsAssignableFrom(member.Type)
            => Test(member, [null]).Negate(),
        _ => null,
    };

    private ValueTest? FindEquality(BinaryExpression comparison)
    {
        if (FindComparison(comparison) is { } found) return Test(found.Member, [found.Value]);
        if (comparison.Right is not ConstantExpression { Value: bool holds }) return null;
        return holds ? FindTest(comparison.Left) : FindTest(comparison.Left)?.Negate();
    }

    private ValueTest? FindUnion(Expression condition)
    {
        ValueTest? union = null;
        foreach (var alternative in Alternatives(condition))
        {
            if (FindTest(alternative) is not { IsNegated: false } test) return null;
            union ??= test;
            if (test.Path != union.Path) return null;
            union = union with { Values = Distinct(union.Path, union.Values.Concat(test.Values)) };
        }

        return union;
    }

    private ValueTest? FindCall(MethodCallExpression call)
    {
        if (call.Method.DeclaringType == typeof(string))
        {
            var isEmptyTest = call.Method.Name == nameof(string.IsNullOrEmpty);
            return isEmptyTest && FindMember(call.Arguments[0]) is { } text ? Test(text, [null, ""]) : null;
        }

        if (ContainsCall.Find(call) is not { } contains || FindMember(contains.Item) is not { } member) return null;
        if (UsesState(contains.Collection) || UsesState(contains.Comparer)) return null;
        return Test(member, contains.ReadValues());
    }

    private Comparison? FindComparison(BinaryExpression comparison)
    {
        var (left, right) = (comparison.Left, comparison.Right);
        if (left is MethodCallExpression { Method.Name: nameof(string.CompareOrdinal), Arguments: [var first, var second] } call
            && call.Method.DeclaringType == typeof(string)
            && right is ConstantExpression { Value: 0 })
        {
            (left, right) = (first, second);
        }

        if (FindMember(left) is { } member && !UsesState(right)) return new Comparison(member, Evaluate(right), IsMirrored: false);
        if (FindMember(right) is { } other && !UsesState(left)) return new Comparison(other, Evaluate(left), IsMirrored: true);
        return null;
    }

    /// <summary>Returns null if the expression is not a member of the state, or of a record in it.</summary>
    private Member? FindMember(Expression expression)
    {
        if (expression is UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } conversion)
        {
            return KeepsValue(conversion) ? FindMember(conversion.Operand) : null;
        }

        if (expression is not MemberExpression { Expression: { } owner } access) return null;
        if (owner == _state) return new Member(access.Member.Name, Plain(access.Type));
        if (FindMember(owner) is not { } outer) return null;
        if (Nullable.GetUnderlyingType(owner.Type) is null) return new Member($"{outer.Path}.{access.Member.Name}", Plain(access.Type));
        return access.Member.Name == nameof(Nullable<>.Value) ? outer : null;
    }

    private bool UsesState(Expression expression) => NodeFinder.Finds(expression, node => node == _state);

    private sealed record Member(string Path, Type Type);

    private sealed record Comparison(Member Member, object? Value, bool IsMirrored);

    /// <summary>A member has one of the values, which are JSON, or none of them.</summary>
    private sealed record ValueTest(string Path, List<string> Values, bool IsNegated = false)
    {
        internal ValueTest Negate() => this with { IsNegated = !IsNegated };

        // One value is written with =, which silos of every release read.
        internal string Write() => Values is [var only]
            ? $"{Path} {(IsNegated ? "!=" : "=")} {only}"
            : $"{Path} {(IsNegated ? "not in" : "in")} ({string.Join(", ", Values)})";
    }

    private sealed class NodeFinder(Func<Expression, bool> isWanted) : ExpressionVisitor
    {
        private bool _isFound;

        internal static bool Finds(Expression expression, Func<Expression, bool> isWanted)
        {
            var finder = new NodeFinder(isWanted);
            finder.Visit(expression);
            return finder._isFound;
        }

        public override Expression? Visit(Expression? node)
        {
            _isFound |= node is not null && isWanted(node);
            return base.Visit(node);
        }
    }
}
