using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>
/// The rule of 0.5.0: a 2xx response is a success unless its step lists the code at <see cref="HttpCommand.RefusalCodePath"/>. That is
/// wrong for an error that the step does not list. It stays without the defaults of 0.6, because a working program can have the code of
/// its successes at that path, or get them as plain text.
/// </summary>
internal static class LegacySuccesses
{
    private static readonly string[] PageStarts = ["<!doctype html", "<html"];

    /// <summary>Whether a 2xx response counts as a success although its body is unreadable, or has an unlisted code.</summary>
    internal static bool Accepts(HttpCommand request, string body, SagaOptions options)
    {
        if (options.HasSafeDefaults) return false;
        if (request.DoneCodePath is not null) return false;

        // A service that reports its errors as JSON does not confirm a change with a web page. Something in front of it has answered.
        return request.Method == "GET" || !IsWebPage(body);
    }

    internal static string WarningOf(string destination)
        => $"A 2xx response to the request '{destination}' counted as done, although it is no JSON, or has an unlisted code at the path of "
            + "the refusal's code. If that was a decline, the saga has gone on without the step's effect. Declare the request's done "
            + "codes, or set Actors:Defaults to 0.6, with which such a response leaves the request in doubt.";

    private static bool IsWebPage(string body)
        => Array.Exists(PageStarts, start => body.AsSpan().TrimStart().StartsWith(start, StringComparison.OrdinalIgnoreCase));
}
