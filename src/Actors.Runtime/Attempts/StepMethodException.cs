using System.Runtime.ExceptionServices;
using Actors.Sagas;

namespace Actors.Attempts;

/// <summary>
/// Wraps a timeout or a fault of Actors that a step's method has thrown. Unwrapped, it would be taken for the outcome of the whole step,
/// although it is about one call inside the method.
/// </summary>
internal sealed class StepMethodException(string code, string message, Exception? thrown) : Exception(message, thrown)
{
    /// <summary>The code of the saga's error.</summary>
    internal string Code => code;

    internal static StepMethodException OfService(Exception thrown)
        => new(CodeOf(thrown), $"It is unknown whether the method was executed. {thrown.GetType().Name}: {thrown.Message}", thrown);

    internal static StepMethodException StillRunning()
    {
        const string Detail = "An earlier call of the step's method still runs, so no other was made. "
            + "If the method needs longer, raise the step's Timeout. Pass the cancellation token on, so that it can stop.";
        return new StepMethodException(SagaErrorCodes.Timeout, Detail, thrown: null);
    }

    /// <summary>
    /// Keeps only the exception's type and stack trace. A message of Orleans names the grain's key, which can be a secret.
    /// </summary>
    internal static StepMethodException OfGrain(Exception thrown)
    {
        var detail = thrown is TimeoutException
            ? "The grain did not respond within the response timeout of Orleans. If it needs longer, put [ResponseTimeout] on its method."
            : $"The call of the grain has failed with {thrown.GetType().Name}. The log of Orleans has the cause.";
        var withoutKey = ExceptionDispatchInfo.SetRemoteStackTrace(new OrleansException(detail), thrown.StackTrace ?? "");
        return new StepMethodException(CodeOf(thrown), $"It is unknown whether the step was executed. {detail}", withoutKey);
    }

    private static string CodeOf(Exception thrown) => thrown is TimeoutException ? SagaErrorCodes.Timeout : SagaErrorCodes.CallFailed;
}
