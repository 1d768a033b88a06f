using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>The times that follow from a saga's input alone. If one is impossible, the start is refused.</summary>
internal static class StartTimes
{
    /// <summary>Returns why no saga can start with an input, or null.</summary>
    /// <param name="blueprint">The definition.</param>
    /// <param name="id">The saga's id.</param>
    /// <param name="input">The input, as it is stored.</param>
    /// <param name="now">The time of the start; null to leave out the range of dates.</param>
    internal static Refusal? Validate(SagaBlueprint blueprint, string id, string input, DateTimeOffset? now = null)
    {
        if (blueprint.Plan.HasComputedDeadline && FindFault(blueprint, () => DeadlineOf(blueprint, id, input), now) is { } deadline)
        {
            return Refuse($"The deadline {deadline}");
        }

        foreach (var (index, step) in blueprint.Plan.Steps.Index())
        {
            // A condition can be what protects its steps from such an input.
            if (!step.HasComputedTime || step.When is not null) continue;
            var fault = FindFault(blueprint, () => blueprint.TimeAtStart(index, Forecast(id, input)), now);
            if (fault is not null) return Refuse($"The time of the step '{step.Name}' {fault}");
        }

        return null;
    }

    /// <summary>Null if the deadline does not come from the input. Throws what the definition's code throws.</summary>
    internal static SagaTime? DeadlineOf(SagaBlueprint blueprint, string id, string input)
    {
        try
        {
            return blueprint.Deadline(Forecast(id, input));
        }
        catch (NotStartedException)
        {
            return SagaTime.Invalid("reads a result. Compute it from the input only.");
        }
    }

    private static string? FindFault(SagaBlueprint blueprint, Func<SagaTime?> compute, DateTimeOffset? now)
    {
        try
        {
            if (compute() is not { } time) return null;
            return now is { } start ? time.Validate(start, start) : time.Validate();
        }
        catch (NotStartedException)
        {
            // It depends on a result, and is validated when the saga reaches the step.
            return null;
        }
        catch (Exception exception)
        {
            blueprint.OnCheckFailed?.Invoke(exception);
            return $"cannot be computed. {exception.GetType().Name}: {exception.Message}";
        }
    }

    private static SagaContext Forecast(string id, string input)
        => new(id, input, ImmutableDictionary<string, string>.Empty, Error: null) { IsForecast = true };

    private static Refusal Refuse(string fault)
        => new(ActorsErrorCode.InvalidRequest, $"The input gives an invalid time. {fault}") { Reason = SagaErrorCodes.InvalidTime };
}

/// <summary>A lambda that runs before the start has asked how a step has ended.</summary>
internal sealed class NotStartedException() : InvalidOperationException("The saga has not started.");
