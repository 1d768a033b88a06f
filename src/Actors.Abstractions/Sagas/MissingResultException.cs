namespace Actors.Sagas;

/// <summary>An undo has asked for the result of its own step, and there is none. If the step is in doubt, a repeat can get it.</summary>
internal sealed class MissingResultException(string step, string message) : InvalidOperationException(message)
{
    internal string Step => step;
}
