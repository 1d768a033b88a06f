using System.Text.Json;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Reads the results of a saga by their handles.</summary>
public static class SagaResultExtensions
{
    /// <summary>Whether the step was done, or the signal taken. A summary and a compensated saga have no results.</summary>
    public static bool HasResult<TResult>(this SagaDescription saga, StepResult<TResult> step) => Find(saga, step) is not null;

    /// <summary>Returns the reply of a step, or the payload of a signal.</summary>
    /// <exception cref="InvalidOperationException">The saga has no such result, or it does not match the handle's type.</exception>
    public static TResult ResultOf<TResult>(this SagaDescription saga, StepResult<TResult> step)
    {
        var json = Find(saga, step) ?? throw new InvalidOperationException(
            $"The saga '{saga.Definition}/{saga.Id}' has no result '{step}'. It is {WireNames.Of(saga.Status)}. Ask HasResult first.");
        try
        {
            // It can be a service's response, or the reply of another build.
            var (reader, text) = (SagaJson.Of(typeof(TResult)), SecretJson.Reveal(json));
            var result = reader.Read(text, JsonOrigin.Description);
            if (saga.Responses?.Contains(step.Name) is false) reader.RequireExact(text, result);
            return (TResult)result;
        }
        catch (JsonException exception)
        {
            var type = TypeNames.Of(typeof(TResult));
            var fault = SagaJson.Of(typeof(TResult)).Loss is null
                ? $"is no {type}. Use the handle with which its definition adds the step."
                : $"cannot be read as {type}, which JSON cannot restore.";
            throw new InvalidOperationException(
                $"The result '{step}' of the saga '{saga.Definition}/{saga.Id}' {fault} {exception.Message}", exception);
        }
    }

    private static string? Find(SagaDescription saga, INamedResult step)
    {
        ArgumentNullException.ThrowIfNull(saga);
        ArgumentNullException.ThrowIfNull(step);
        if (saga.Result is null) return null;
        using var results = JsonDocument.Parse(saga.Result, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        return results.RootElement.TryGetProperty(step.Name, out var result) ? result.GetRawText() : null;
    }
}
