using System.Diagnostics;
using Actors.Records;

namespace Actors.Entities;

/// <summary>The refusal of a command whose handler has thrown, or has returned what cannot be stored.</summary>
internal static class HandlerFailures
{
    private const int MessageLengthMax = 1000;

    /// <param name="command">The command's name.</param>
    /// <param name="exception">What was thrown.</param>
    /// <param name="hasSecrets">Whether the handler had a secret, which the message could quote.</param>
    internal static Refusal Refuse(string command, Exception exception, bool hasSecrets)
    {
        var detail = $"The handler of '{command}' has failed. Nothing was changed. Fix it, and repeat the request. "
            + "The silo's log has the exception.";
        var message = hasSecrets ? "." : $": {FailureText.Shorten(exception.Message, MessageLengthMax)}";
        return new Refusal(ActorsErrorCode.HandlerFailed, detail) { Cause = $"{exception.GetType().Name}{PlaceOf(exception)}{message}" };
    }

    // A test host has no log, so this is all that its user sees of the stack.
    private static string PlaceOf(Exception exception)
    {
        var frame = new StackTrace(exception, fNeedFileInfo: true).GetFrames().FirstOrDefault(frame => frame.GetFileName() is not null);
        var isOurs = frame?.GetMethod()?.Module == typeof(HandlerFailures).Module;
        return frame is null || isOurs ? "" : $" at {Path.GetFileName(frame.GetFileName())}:{frame.GetFileLineNumber()}";
    }
}
