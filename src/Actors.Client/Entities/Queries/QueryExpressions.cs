using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;

namespace Actors.Entities.Queries;

/// <summary>Writes lambdas as the text of <see cref="QueryEntities"/>. Every value becomes a JSON string, so it stays a value.</summary>
internal sealed class QueryExpressions
{
    private static readonly Dictionary<ExpressionType, (string Text, string Mirrored)> Operators = new()
    {
        [ExpressionType.Equal] = ("=", "="),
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

    private static ArgumentException Unsupported(Expression part) => new(
        $"'{part}' cannot be a condition of a query. Compare members of the state with values by ==, <, <=, > or >=, and join the "
        + "comparisons with &&. For a range of text, compare string.CompareOrdinal(member, value) with 0.");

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
        BinaryExpression comparison when Operators.ContainsKey(comparison.NodeType) => WriteComparison(comparison),
        UnaryExpression { NodeType: ExpressionType.Not } not when FindMember(not.Operand) is { } flag => $"{flag.Path} = false",
        _ when FindMember(condition) is { } flag => $"{flag.Path} = true",
        _ => throw Unsupported(condition),
    };

    private string WriteComparison(BinaryExpression comparison)
    {
        var (left, right) = (comparison.Left, comparison.Right);
        if (left is MethodCallExpression { Method.Name: nameof(string.CompareOrdinal), Arguments: [var first, var second] } call
            && call.Method.DeclaringType == typeof(string)
            && right is ConstantExpression { Value: 0 })
        {
            (left, right) = (first, second);
        }

        var (text, mirrored) = Operators[comparison.NodeType];
        if (FindMember(left) is { } member && !UsesState(right)) return $"{member.Path} {text} {WriteValue(Evaluate(right), member.Type)}";
        if (FindMember(right) is { } other && !UsesState(left)) return $"{other.Path} {mirrored} {WriteValue(Evaluate(left), other.Type)}";
        throw Unsupported(comparison);

        static object? Evaluate(Expression value)
            => Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: true)();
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

    private bool UsesState(Expression expression)
    {
        var finder = new ParameterFinder(_state);
        finder.Visit(expression);
        return finder.IsFound;
    }

    private sealed record Member(string Path, Type Type);

    private sealed class ParameterFinder(ParameterExpression wanted) : ExpressionVisitor
    {
        internal bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= node == wanted;
            return node;
        }
    }
}
