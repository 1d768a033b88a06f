using Actors.Commands;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Attempts;

/// <summary>Calls the method of a step or a job within the application's filters.</summary>
internal static class WorkMethods
{
    /// <summary>Returns the error of a method that has left an outbox message unsaved, or null. Throws what the method throws.</summary>
    /// <param name="scope">The services of this attempt.</param>
    /// <param name="callee">The service or grain.</param>
    /// <param name="isGrain">Whether it is a grain.</param>
    /// <param name="noun">What the work is, "step" or "job".</param>
    /// <param name="method">Resolves the callee, and calls it.</param>
    /// <param name="cancellationToken">The method's token.</param>
    /// <exception cref="StepTargetException">The process lacks a filter for the tenant.</exception>
    internal static async Task<string?> RunAsync(
        IServiceProvider scope, Type callee, bool isGrain, string noun, Func<Task> method, CancellationToken cancellationToken)
    {
        // A grain has no scoped services. It reads the context itself.
        if (!isGrain && FilteredCalls.ExplainMissingFilter(scope) is { } missing)
        {
            throw new StepTargetException(missing) { IsMissing = true };
        }

        RepeatedWork.Enter(DurableCommand.StepRetention);
        var call = new ActorsCall { Context = ActorsContext.Current, Target = callee, CancellationToken = cancellationToken };
        using var work = UnsavedWork.Begin(isJob: noun == "job");
        await FilteredCalls.RunAsync(scope, call, method).ConfigureAwait(false);

        // Only now, because a filter can save for the method.
        return work.Explain(noun);
    }
}

/// <summary>Describes what the method of a step or a job has thrown.</summary>
internal static class MethodErrors
{
    private const int DetailLengthMax = 500;

    internal static string DetailOf(Exception thrown) => $"{thrown.GetType().Name}: {thrown.Message}";

    /// <summary>Returns as much of a message as a row keeps.</summary>
    internal static string Cut(string detail)
    {
        if (detail.Length <= DetailLengthMax) return detail;
        var splitsCharacter = char.IsHighSurrogate(detail[DetailLengthMax - 1]);
        return detail[..(splitsCharacter ? DetailLengthMax - 1 : DetailLengthMax)];
    }
}
