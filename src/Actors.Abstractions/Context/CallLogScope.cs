using System.Collections;

namespace Actors;

/// <summary>The log scope of a call of the application's code. A value of the context has its name after "Context.".</summary>
internal sealed class CallLogScope : IReadOnlyList<KeyValuePair<string, object?>>
{
    private readonly KeyValuePair<string, object?>[] _values;

    /// <param name="context">The context of the work.</param>
    /// <param name="subject">What is called, such as the saga's id and the step.</param>
    internal CallLogScope(ActorsContext context, params ReadOnlySpan<KeyValuePair<string, object?>> subject)
        => _values = [.. subject, .. context.Select(entry => new KeyValuePair<string, object?>($"Context.{entry.Key}", entry.Value))];

    public int Count => _values.Length;

    public KeyValuePair<string, object?> this[int index] => _values[index];

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => _values.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>A line break in a value would let it forge an entry of a text log.</summary>
    public override string ToString() => string.Join(' ', _values.Select(value => $"{value.Key}:{value.Value}")).ReplaceLineEndings(" ");
}
