using System.Text;

namespace Actors.Cli.Output;

/// <summary>Standard output and error. .NET would use the charset of the locale, and write '?' for what that lacks.</summary>
internal static class StandardStreams
{
    internal static void UseUnicode()
    {
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        if (!OperatingSystem.IsWindows())
        {
            Console.OutputEncoding = utf8;
            return;
        }

        // Unlike UTF-8, this does not change the code page of the console, which would outlast the command.
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true });
        if (Console.IsErrorRedirected) Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true });
    }
}
