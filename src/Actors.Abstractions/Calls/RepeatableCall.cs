namespace Actors;

/// <summary>The call of a <see cref="RepeatableAttribute">repeatable</see> method that the grain is serving.</summary>
public static class RepeatableCall
{
    private static readonly AsyncLocal<string?> Current = new();

    /// <summary>
    /// The id that all attempts of the call share, and no other call has. Store it with the method's effect, or pass it on as a request id.
    /// </summary>
    /// <exception cref="InvalidOperationException">The calling code does not serve a repeatable method.</exception>
    public static string RequestId => Current.Value ?? throw new InvalidOperationException(
        "RepeatableCall.RequestId exists only while a grain serves a method that has [Repeatable] in its interface. "
        + "Add the attribute there. To use the id in another grain, pass it as an argument.");

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static void Enter(string requestId) => Current.Value = requestId;
}
