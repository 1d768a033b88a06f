using System.Reflection;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Implements an interface of Orleans with one function, for callers that use few of its members.</summary>
public class Stub : DispatchProxy
{
    private Func<string, object?[], object?> _answer = null!;

    internal static T Of<T>(Func<object?[], object?> answer) => Of<T>((_, arguments) => answer(arguments));

    /// <param name="answer">Gets the name of the method and its arguments.</param>
    internal static T Of<T>(Func<string, object?[], object?> answer)
    {
        var stub = Create<T, Stub>();
        ((Stub)(object)stub!)._answer = answer;
        return stub;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _answer(targetMethod!.Name, args!);
}

internal static class TaskResults
{
    /// <summary>Gives a task a result, so that one method can run calls with and without one.</summary>
    internal static async Task<bool> ReturnTrue(this Task task)
    {
        await task;
        return true;
    }
}
