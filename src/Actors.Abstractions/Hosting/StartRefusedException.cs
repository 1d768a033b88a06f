using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>All that an operator must correct before a host can start.</summary>
internal sealed class StartRefusedException(IEnumerable<string> faults)
    : OptionsValidationException(Options.DefaultName, typeof(StartGate), faults)
{
    /// <summary>The exit code when a restart cannot help.</summary>
    internal const int ExitCode = 2;

    private static int _endsProcess;

    public override string Message => string.Join(Environment.NewLine, Failures);

    /// <summary>The host logs this text. A stack trace would only hide the list.</summary>
    public override string ToString() => Message;

    /// <summary>Makes a program that does not catch it, as with <c>app.Run()</c>, end as one with <c>RunActorsAsync</c> does.</summary>
    internal static void EndProcessIfUnhandled()
    {
        if (Interlocked.Exchange(ref _endsProcess, 1) == 1) return;
        AppDomain.CurrentDomain.UnhandledException += (_, unhandled) =>
        {
            if ((unhandled.ExceptionObject as Exception)?.GetBaseException() is not StartRefusedException refused) return;
            Console.Error.WriteLine(refused.Message);
            Environment.Exit(ExitCode);
        };
    }
}
