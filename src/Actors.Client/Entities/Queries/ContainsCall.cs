using System.Collections;
using System.Linq.Expressions;

namespace Actors.Entities.Queries;

/// <summary>The parts of <c>collection.Contains(item)</c>, whichever method the compiler has chosen.</summary>
internal sealed record ContainsCall(Expression Collection, Expression Item, Expression Comparer)
{
    /// <summary>Returns null for any other call.</summary>
    internal static ContainsCall? Find(MethodCallExpression call)
    {
        if (call.Method.Name != nameof(Enumerable.Contains)) return null;
        var isExtension = call.Method.DeclaringType == typeof(Enumerable) || call.Method.DeclaringType == typeof(MemoryExtensions);
        Expression?[] parts = isExtension ? [.. call.Arguments] : [call.Object, .. call.Arguments];
        if (parts is not [{ } source, { } item, ..] || parts.Length > 3) return null;

        var collection = WithoutSpan(source);
        var isSequence = typeof(IEnumerable<>).MakeGenericType(item.Type).IsAssignableFrom(collection.Type);
        return isSequence ? new ContainsCall(collection, item, parts.ElementAtOrDefault(2) ?? Expression.Constant(null)) : null;
    }

    /// <exception cref="ArgumentException">The collection is null, or finds other values than those that it has.</exception>
    internal IEnumerable<object?> ReadValues()
    {
        var collection = (IEnumerable?)QueryExpressions.Evaluate(Collection)
            ?? throw new ArgumentException($"The collection in which '{Item}' is searched is null. Use an empty one to match nothing.");
        var type = collection.GetType();
        var comparer = QueryExpressions.Evaluate(Comparer)
            ?? (type.GetProperty(nameof(HashSet<>.Comparer)) ?? type.GetProperty("KeyComparer"))?.GetValue(collection);
        if (IsExact(comparer) && !IgnoresCase(collection)) return collection.Cast<object?>();
        throw new ArgumentException(
            $"'{Item}' is searched with a comparer, but an index compares exact values. Use an array without a comparer. "
            + "To ignore case, index a member that is in lower case.");
    }

    // C# 14 passes an array to MemoryExtensions.Contains as a span, which cannot be evaluated to an object.
    private static Expression WithoutSpan(Expression source) => source switch
    {
        MethodCallExpression { Type.IsByRefLike: true, Method.Name: "op_Implicit", Arguments: [var array] } => array,
        UnaryExpression { Type.IsByRefLike: true, NodeType: ExpressionType.Convert } conversion => conversion.Operand,
        _ => source,
    };

    // The keys of a dictionary do not reveal their comparer.
    private static bool IgnoresCase(IEnumerable collection)
    {
        if (collection is not ICollection<string?> { Count: <= QueryLimits.ValuesMax } texts) return false;
        var exact = texts.ToHashSet(StringComparer.Ordinal);
        var variants = texts.OfType<string>().Select(text => string.Concat(text.Select(SwapCase)));
        return variants.Any(variant => !exact.Contains(variant) && texts.Contains(variant));

        static char SwapCase(char letter) => char.IsUpper(letter) ? char.ToLowerInvariant(letter) : char.ToUpperInvariant(letter);
    }

    private bool IsExact(object? comparer)
    {
        if (comparer is null || comparer == StringComparer.Ordinal) return true;
        return comparer == DefaultOf(typeof(EqualityComparer<>)) || comparer == DefaultOf(typeof(Comparer<>));

        object? DefaultOf(Type open) => open.MakeGenericType(Item.Type).GetProperty(nameof(Comparer<>.Default))!.GetValue(null);
    }
}
