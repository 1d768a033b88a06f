using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Applies <see cref="DeclaredSecrets"/> to the values of a saga. A definition in JSON never changes, so it needs none.</summary>
internal static class SagaSecrets
{
    /// <summary>Returns the forms of all values that a saga stores.</summary>
    internal static IEnumerable<JsonShape> ShapesOf(SagaBlueprint blueprint)
    {
        if (blueprint.InputType is not { } input) return [];
        var results = blueprint.Plan.Steps.Select(step => ResultOf(blueprint, step.Name)).OfType<Type>();
        var others = results.Concat(blueprint.SignalTypes.Select(one => one.Payload)).Concat(blueprint.ItemTypes.Select(one => one.Type));
        return others.Select(type => JsonShape.Of(type, withFields: true)).Append(JsonShape.Of(input));
    }

    internal static SagaState Mark(SagaState saga, SagaBlueprint blueprint)
    {
        if (blueprint.InputType is null) return saga;
        return saga with
        {
            Input = new JsonText(DeclaredSecrets.Mark(saga.Input.Text, blueprint.InputType)),
            Results = [.. saga.Results.Select(result => result with { Value = Mark(result.Value, ResultOf(blueprint, result.Step)) })],
            Signals = [.. saga.Signals.Select(signal => signal with { Value = Mark(signal.Value, SignalOf(blueprint, signal.Step)) })],
            Loops = saga.Loops?.ToImmutableDictionary(loop => loop.Key, loop => Mark(loop.Value, blueprint, loop.Key)),
        };
    }

    internal static SagaDescription Mark(SagaDescription saga, SagaBlueprint blueprint)
    {
        if (blueprint.InputType is null || ShapesOf(blueprint).All(shape => DeclaredSecrets.Of(shape).IsEmpty)) return saga;

        saga = saga with { Input = DeclaredSecrets.Mark(saga.Input, blueprint.InputType) };
        if (saga.Result is null || OtherForms.Parse(saga.Result) is not JsonObject results) return saga;
        var marks = results.Sum(result => ResultOf(blueprint, result.Key) is { } type
            ? DeclaredSecrets.Mark(result.Value, JsonShape.Of(type, withFields: true))
            : 0);
        return marks == 0 ? saga : saga with { Result = results.ToJsonString(ActorsJson.Stored) };
    }

    internal static Type? SignalOf(SagaBlueprint blueprint, string name)
        => blueprint.SignalTypes.FirstOrDefault(signal => signal.Name == name).Payload;

    private static Type? ResultOf(SagaBlueprint blueprint, string? step)
        => step is null ? null : blueprint.Results.Find(step)?.TypeFor(isOwnUndo: false);

    private static SagaLoop Mark(SagaLoop loop, SagaBlueprint blueprint, string step)
    {
        var itemType = blueprint.ItemTypes.FirstOrDefault(one => one.Step == step).Type;
        var resultType = blueprint.Results.Find(step)?.Type;
        return loop with
        {
            Items = [.. loop.Items.Select(item => Mark(item, itemType))],
            Results = [.. loop.Results.Select(result => Mark(result, resultType))],
        };
    }

    private static JsonText Mark(JsonText value, Type? type) => new(DeclaredSecrets.Mark(value.Text, type, withFields: true));
}
