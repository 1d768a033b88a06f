using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Sagas;

/// <summary>
/// The result of a step that has started a child saga: the results of the child's steps. Read them with the child's handles:
/// <code>
/// public static readonly StepResult&lt;ChildResult&gt; Payment = new("payment");
/// // ...
/// string receipt = x.Result(Payment).Result(Pay.Receipt);
/// </code>
/// </summary>
/// <remarks>Keep an old version of the child until the parents have received the results of its sagas.</remarks>
[JsonConverter(typeof(Converter))]
public sealed class ChildResult
{
    /// <summary>
    /// Lists the steps whose results are responses of services, in which unknown and absent members are normal. In any other result they
    /// can be a rename. No step has this name.
    /// </summary>
    internal const string ResponsesMember = "$responses";

    private readonly JsonElement _results;

    private ChildResult(JsonElement results) => _results = results;

    /// <summary>Whether the child has done the step, or taken the signal.</summary>
    public bool HasResult<TResult>(StepResult<TResult> step) => _results.TryGetProperty(StepResult<TResult>.NameOf(step), out _);

    /// <summary>The reply of one of the child's steps, or the payload of one of its signals.</summary>
    /// <exception cref="InvalidOperationException">The child has no such result.</exception>
    public TResult Result<TResult>(StepResult<TResult> step)
    {
        if (!_results.TryGetProperty(StepResult<TResult>.NameOf(step), out var result))
        {
            throw new InvalidOperationException($"The child has no result '{step}'. Ask HasResult first.");
        }

        var isResponse = _results.TryGetProperty(ResponsesMember, out var responses)
            && responses.EnumerateArray().Any(name => name.ValueEquals(step.Name));
        return SagaDataException.ReadResult<TResult>($"The child's result '{step}'", result.GetRawText(), isResponse);
    }

    private sealed class Converter : JsonConverter<ChildResult>
    {
        public override ChildResult Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => reader.TokenType == JsonTokenType.StartObject
                ? new ChildResult(JsonElement.ParseValue(ref reader))
                : throw new JsonException("The results of a child are an object.");

        public override void Write(Utf8JsonWriter writer, ChildResult value, JsonSerializerOptions options)
            => value._results.WriteTo(writer);
    }
}
