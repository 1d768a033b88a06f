using System.Reflection;
using System.Runtime.ExceptionServices;

namespace Actors;

/// <summary>Removes the wrappers that .NET puts around one exception, as in <c>Task.Wait</c> and <c>MethodInfo.Invoke</c>.</summary>
internal static class WrappedExceptions
{
    /// <summary>Returns what the application's code has thrown. Several exceptions together have no single meaning, and stay.</summary>
    internal static Exception Unwrap(this Exception exception) => exception switch
    {
        AggregateException { InnerExceptions: [var only] } => only.Unwrap(),
        TargetInvocationException { InnerException: { } inner } => inner.Unwrap(),
        _ => exception,
    };

    /// <summary>Runs the application's code, and throws its exception without wrappers.</summary>
    internal static async Task RunAsync(Func<Task> code)
    {
        try
        {
            await code().ConfigureAwait(false);
        }
        catch (Exception wrapper) when (wrapper.Unwrap() != wrapper)
        {
            ExceptionDispatchInfo.Throw(wrapper.Unwrap());
        }
    }
}
