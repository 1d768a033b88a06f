using System.Diagnostics;

namespace Actors.Hosting;

/// <summary>A <c>WebApplicationFactory</c> ignores the exit code of a program, so it needs an exception to report a failed start.</summary>
internal static class TestFactory
{
    /// <summary>Whether a factory runs the calling program. Ask before the host is built.</summary>
    internal static bool RunsProgram()
    {
        var isLoaded = AppDomain.CurrentDomain.GetAssemblies()
            .Any(assembly => assembly.GetName().Name == "Microsoft.AspNetCore.Mvc.Testing");
        if (!isLoaded) return false;

        // The factory gets the host by subscribing to each listener of this name that its program creates.
        using var listener = new DiagnosticListener("Microsoft.Extensions.Hosting");
        return listener.IsEnabled();
    }
}
